import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudServices
import QuloudTestKit
import Testing

@Suite struct RetirementTests {
    private func roster(host: UInt64, _ members: [(UInt64, String)]) -> Roster {
        let moment = Timestamp(milliseconds: 0)
        return Roster(
            number: 5, issued: moment, host: .numbered(host), hostName: "attic", addresses: [],
            members: members.map { Member(name: $0.1, node: .numbered($0.0), login: Bytes32(), joined: moment) })
    }

    @Test func lostNodesAreRetiredForTheirSuccessors() {
        let before = roster(host: 1, [(2, "garden"), (3, "shed"), (4, "cellar")])
        let retired = roster(host: 11, [(12, "garden"), (4, "basement")]).retired(since: before)
        let expected = [
            RetiredNode(.numbered(1), name: "attic", successor: .numbered(11)),
            RetiredNode(.numbered(2), name: "garden", successor: .numbered(12)),
            RetiredNode(.numbered(3), name: "shed"),
        ]
        #expect(retired == expected.sorted { $0.node < $1.node })
    }

    @Test func aRecoveredHostKeepsItsNameAndItsRemovals() async throws {
        let (time, fabric) = (ManualTime(), try Ed25519.KeyPair(seed: SecretBytes(random: 32)))
        let host = FabricHost(
            node: .numbered(11), name: "new-machine", signing: fabric, address: "hub:4222",
            channel: JoinChannel(authority: Bytes32()))
        let book = HostRecord(MemberList(gathering: .init(since: time.now.advanced(by: .seconds(1)))))
        let hub = HubService(host, book: book, time: time, save: { _ in }, admit: { _, _ in })
        try await hub.exclude([.numbered(3): time.now])
        let known = roster(host: 1, [(2, "garden"), (3, "shed")]).signed(by: fabric)
        let told = try Roster.verified(try await hub.answer(known, from: .numbered(2)), by: fabric.publicKey)
        #expect(told.hostName == "attic")
        #expect(told.members.map(\.name) == ["garden"])
    }

    @Test func anOldCopyOfTheListLosesThoseWhoWereRemovedSince() async throws {
        let (time, fabric) = (ManualTime(), try Ed25519.KeyPair(seed: SecretBytes(random: 32)))
        let host = FabricHost(
            node: .numbered(1), name: "attic", signing: fabric, address: "hub:4222",
            channel: JoinChannel(authority: Bytes32()))
        let book = HostRecord(MemberList(roster(host: 1, [(2, "garden"), (3, "shed")]).members))
        let hub = HubService(host, book: book, time: time, save: { _ in }, admit: { _, _ in })
        let (beforeJoining, afterJoining) = (Timestamp(milliseconds: -1), Timestamp(milliseconds: 1))
        try await hub.exclude([.numbered(2): beforeJoining, .numbered(3): afterJoining])
        #expect(await hub.members.map(\.name) == ["garden"])
    }
}
