import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudMembership
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudDelegation

/// What a holder accepts under a repair token.
@Suite struct RepairTokenTests {
    private let sealed = [UInt8](repeating: 5, count: 3000)
    private let day = TokenBench.day

    @Test func aRestoredCopyBelongsToTheOwnerAndIsLocked() async throws {
        let bench = try TokenBench()
        #expect(try await bench.put(sealed) == .copies([.stored]))
        let holding = try await bench.holding(sealed)
        #expect(holding.memberTag == bench.holder.keys.memberTag(bench.owner.id))
        #expect(holding.guardedUntil == bench.time.now.advanced(by: day * 30))
        #expect(try await bench.ask(.fetch(bench.permit(for: sealed))) == .chunk(sealed))
    }

    @Test func theLargestChunkArrivesInTwoParts() async throws {
        let (bench, half) = (try TokenBench(), RepairRequest.partSizeMax)
        let part = [UInt8](repeating: 1, count: half)
        let permit = try bench.permit(for: part + part)
        let last = RepairRequest.Action.store(permit, offset: half, bytes: part, head: [])
        #expect(try await bench.ask(last) == .refused(.unavailable))
        #expect(try await bench.ask(.store(permit, offset: 0, bytes: part, head: [])) == .done)
        #expect(try await bench.ask(last) == .copies([.stored]))
    }

    @Test func anExpiredTokenIsRefusedByName() async throws {
        let bench = try TokenBench()
        bench.time.advance(by: day * 200 - .seconds(1))
        #expect(try await bench.put(sealed) == .copies([.stored]))
        bench.time.advance(by: .seconds(1))
        #expect(try await bench.put(sealed) == .refused(.expired))
        #expect(try await bench.ask(.check([bench.permit(for: sealed)], reads: false)) == .refused(.expired))
    }

    @Test func aRevokedTokenIsRefusedByNameAlsoAfterARestart() async throws {
        let bench = try TokenBench()
        #expect(try await bench.ask(.revoke(secret: TokenBench.bytes(6))) == .refused(.beyondRights))
        #expect(try await bench.put(sealed) == .copies([.stored]))
        #expect(try await bench.ask(.revoke(secret: bench.secret), as: .numbered(9)) == .done)
        #expect(try await bench.put(sealed) == .refused(.revoked))
        bench.restart()
        #expect(try await bench.put(sealed) == .refused(.revoked))
    }

    @Test func noTokenWorksWhileTheRevocationsCannotBeRead() async throws {
        let bench = try TokenBench()
        bench.store.write([1, 2, 3], as: "revoked")
        await #expect(throws: Failure.self) { try await bench.put(sealed) }
    }

    @Test func aUseBeyondTheTokensRightsIsRefusedByName() async throws {
        let bench = try TokenBench()
        let (own, piece) = (try bench.permit(for: sealed), try bench.permit(for: sealed, copies: 0))
        let foreign = try bench.permit(for: sealed, under: RepairTokenID(TokenBench.bytes(1)))
        let actions: [RepairRequest.Action] = [
            .check([foreign], reads: false), .fetch(foreign), .store(foreign, offset: 0, bytes: sealed, head: []),
            .fetch(piece), .store(piece, offset: 0, bytes: sealed, head: []),
            .store(own, offset: 0, bytes: sealed.map { $0 + 1 }, head: []),
            .store(own, offset: 0, bytes: sealed, head: [1]), .offer(head: []), .readPage(0), .offerBySection(head: []),
            .readSection(0), .other(99, []),
        ]
        for action in actions { #expect(try await bench.ask(action) == .refused(.beyondRights)) }
        #expect(try await bench.ask(.fetch(own), as: .numbered(9)) == .refused(.beyondRights))
        #expect(try await bench.holder.index.usage().chunks == 0)
        #expect(try await TokenBench(at: 1).put(sealed) == .refused(.beyondRights))
    }

    @Test func aDelegateStaysWithinTheOwnersQuota() async throws {
        let bench = try TokenBench()
        try bench.holder.grants.set(Grant(bytes: 8000), for: bench.owner.id)
        #expect(try await bench.put(sealed) == .copies([.stored]))
        #expect(try await bench.put(sealed + [1]) == .refused(.overQuota))
    }

    @Test func aTokenFromAStrangerIsRefused() async throws {
        let (limited, listed) = (try TokenBench(), try TokenBench())
        try limited.holder.grants.set(Grant(bytes: 0), for: limited.delegate.id)
        #expect(try await limited.put(sealed) == .refused(.unknownOwner))
        let (friends, now) = (listed.repair.friends, listed.time.now)
        let member = Member(name: "garden", node: listed.delegate.id, login: Bytes32(), joined: now)
        friends.learn(
            Roster(number: 1, issued: now, host: .numbered(1), hostName: "hub", addresses: [], members: [member]))
        #expect(try await listed.put(sealed) == .refused(.unknownOwner))
    }

    @Test func aLeaseIsRenewedOnceItIsHalfOver() async throws {
        let bench = try TokenBench()
        try await bench.put(sealed)
        let check = RepairRequest.Action.check([try bench.permit(for: sealed, copies: 0)], reads: false)
        bench.time.advance(by: day * 89)
        #expect(try await bench.ask(check) == .copies([.stored]))
        bench.time.advance(by: day * 2)
        #expect(try await bench.ask(check) == .copies([.renewed]))
        #expect(try await bench.holding(sealed).leaseUntil == bench.time.now.advanced(by: day * 180))
    }

    @Test func aReleasedChunkStaysInTheTrash() async throws {
        let bench = try TokenBench()
        try await bench.put(sealed)
        var released = try await bench.holding(sealed)
        (released.state, released.trashedUntil) = (.trashed, bench.time.now.advanced(by: day * 107))
        try await bench.holder.index.commit([released])
        bench.time.advance(by: day * 100)
        let permit = try bench.permit(for: sealed)
        #expect(try await bench.ask(.check([permit], reads: true)) == .copies([.released]))
        #expect(try await bench.ask(.fetch(permit)) == .copies([.released]))
        #expect(try await bench.put(sealed) == .copies([.released]))
        #expect(try await bench.holding(sealed) == released)
    }

    @Test func anAbsentStoreIsNoLoss() async throws {
        let bench = try TokenBench()
        try await bench.put(sealed)
        bench.blobs.setAbsent(true)
        #expect(try await bench.ask(.check([bench.permit(for: sealed)], reads: true)) == .copies([.busy]))
        #expect(try await bench.ask(.probe) == .refused(.unavailable))
    }

    @Test func aHeadGoesOnlyToAHolderThatHasNone() async throws {
        let bench = try TokenBench()
        var heads: [[UInt8]] = []
        for sequence: UInt64 in 1...2 {
            let head = CatalogHead(
                key: bench.root.headKey, sequence: sequence, previous: heads.last.map { SHA256.hash($0) } ?? Bytes32(),
                issued: bench.time.now, sealedContent: [1]
            ).signed(by: bench.root.head)
            heads.append(head)
            try await bench.put(head, head: HeadPermit.signed(head, for: bench.token.id, by: bench.root.head))
            #expect(try await bench.holder.heads.head(for: bench.root.headKey) == heads[0])
        }
    }

    @Test func aDelegateKeepsAFullPageForAnOwnerThatReturnsLate() async throws {
        let bench = try TokenBench(at: 2)
        let nodes = (1...RepairPage.holdersMax).map { NodeID(TokenBench.bytes(UInt8($0))) }
        let entry = RepairPage.Entry(try bench.permit(for: sealed), holders: nodes, added: nodes)
        let (page, owner) = (RepairPage(0, Array(repeating: entry, count: RepairPage.entriesMax)), bench.owner.id)
        #expect(try await bench.ask(.offer(head: []), as: owner) == .marks([]))
        #expect(try await bench.ask(.writePage(page, seen: 0), as: owner) == .done)
        #expect(try await bench.ask(.writePage(RepairPage(0, []), seen: 0), as: owner) == .refused(.unavailable))
        bench.restart()
        bench.time.advance(by: day * 201)
        #expect(try await bench.ask(.readPage(0), as: owner) == .page(page))
    }
}
