import QuloudCore
import QuloudLinks
import Testing

/// The table in docs/spec/protocol/links.md.
@Suite struct LinkRightsTests {
    private func allowed(_ rights: LinkRights) -> Set<QuestionKind> { Set(QuestionKind.allCases.filter(rights.allows)) }

    @Test func eachRoleMayAskWhatItNeeds() {
        let reading: Set<QuestionKind> = [.retrieve, .prove, .announce, .locate]
        let recovering = reading.union([.head, .keep, .hello])
        let owning = recovering.union([.renew, .release, .commit, .witness, .trust, .job, .room, .table, .repair])
        #expect(allowed(.member([.audit])) == reading)
        #expect(allowed(.guest) == recovering)
        #expect(allowed(.member([.own])) == owning)
        #expect(allowed(.member([.hold])) == [.chain])
        #expect(allowed(.member([.witness])).isEmpty)
        #expect(allowed(.member(Set(MemberRole.allCases))) == owning.union([.chain]))
    }

    @Test func onlyHoldersGetChunksToStore() {
        #expect(LinkRights.member([.hold]).mayGetChunks)
        #expect(!LinkRights.member([.own, .audit, .witness]).mayGetChunks)
        #expect(!LinkRights.guest.mayGetChunks)
    }
}
