import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudLinks

@Suite struct SupplyRuleTests {
    private func way(
        _ source: ChunkRequest.Source, relay: ChunkRequest.RelayPace = .unknown,
        _ edit: (inout SupplyRule.Facts) -> Void
    ) -> SupplyRule.Way {
        var facts = SupplyRule.Facts()
        edit(&facts)
        let request = ChunkRequest(chunk: .numbered(1), mailbox: .numbered(2), source: source, relay: relay)
        return SupplyRule.way(for: request, facts)
    }

    @Test func theFirstHolderGetsTheBytesAndLaterOnesGetSources() {
        let first = NodeID.numbered(1)
        #expect(way(.any, relay: .faster, { $0.others = 2 }) == .bytes)
        #expect(way(.any, { $0.sources = [first] }) == .holders([first]))
        #expect(way(.ownerOrRelay, { $0.sources = [first] }) == .bytes)
    }

    @Test func theRelayIsUsedOnlyIfOneUploadServesSeveralHolders() {
        #expect(way(.any, { $0.isOnRelay = true }) == .relay)
        #expect(way(.any, { $0.isRelayExpected = true }) == .relay)
        #expect(way(.ownerOrRelay, { $0.others = 1 }) == .relay)
        #expect(way(.ownerOrRelay, relay: .faster, { $0.others = 0 }) == .bytes)
    }

    @Test func aLineIsBusyWithItsOwnBackupOrWithABacklogThatAnotherRunShares() {
        let (run, other) = (MailboxID.numbered(1), MailboxID.numbered(2))
        #expect(SupplyRule.isBusy(forwarding: [:], for: run, hasOwnBacklog: true))
        #expect(SupplyRule.isBusy(forwarding: [run: 2, other: 1], for: run, hasOwnBacklog: false))
        #expect(!SupplyRule.isBusy(forwarding: [run: 1, other: 1], for: run, hasOwnBacklog: false))
        #expect(!SupplyRule.isBusy(forwarding: [run: 8], for: run, hasOwnBacklog: false))
    }

    @Test func theLANASlowRelayAndAnInsistentHolderGetTheBytes() {
        #expect(way(.any, relay: .faster, { ($0.isOnRelay, $0.isLocal) = (true, true) }) == .bytes)
        #expect(way(.any, relay: .slower, { $0.isOnRelay = true }) == .bytes)
        #expect(way(.owner, { ($0.isOnRelay, $0.sources) = (true, [NodeID.numbered(1)]) }) == .bytes)
    }
}

@Suite struct ChainStateTests {
    private let place = ChunkOffers.Place(mailbox: .numbered(2), chunk: .numbered(1))
    private let holders: [NodeID] = [.numbered(1), .numbered(2), .numbered(3)]
    private let offers = ChunkOffers()

    init() {
        let addressees = Set(holders)
        offers.add(Offer.Chunk(place.chunk, sealed: [1, 2, 3]), at: place, isLost: false)
        offers.change(place) { $0.addressees = addressees }
    }

    private func way(to holder: NodeID) -> SupplyRule.Way? {
        let request = ChunkRequest(chunk: place.chunk, mailbox: place.mailbox, source: .any, relay: .slower)
        return offers.way(for: request, from: holder, isLocal: false, now: .zero)
    }

    @Test func noTwoHoldersWaitForEachOtherHoweverOftenTheyAsk() {
        let chain: [SupplyRule.Way?] = [.bytes, .holders([holders[0]]), .holders([holders[1], holders[0]])]
        for _ in 0..<2 {
            let ways: [SupplyRule.Way?] = holders.map { way(to: $0) }
            #expect(ways == chain)
        }
    }

    private func awaited(after waited: Duration) -> [NodeID] {
        offers.awaited(before: holders[0], at: place, waited: waited, now: waited)
    }

    @Test func aBusyHolderWaitsForTheOthersButNotForThoseThatAskForNothing() {
        #expect(offers.hasBacklog)
        #expect(awaited(after: .zero) == [holders[1], holders[2]])
        #expect(awaited(after: .seconds(1)) == [])
        #expect(way(to: holders[1]) == .bytes)
        #expect(awaited(after: .zero) == [holders[2]])
        _ = way(to: holders[2])
        #expect(awaited(after: .zero) == [])
    }

    @Test func aBusyHolderIsTheLastSourceEvenIfItCameEarly() {
        _ = way(to: holders[1])
        _ = awaited(after: .zero)
        let request = ChunkRequest(chunk: place.chunk, mailbox: place.mailbox, source: .anyAfterOthers, relay: .slower)
        #expect(offers.way(for: request, from: holders[0], isLocal: false, now: .zero) == .holders([holders[1]]))
        #expect(way(to: holders[2]) == .holders([holders[1], holders[0]]))
    }

    @Test func onlyAddresseesAreSuppliedAndOnlyWhileTheRunLasts() {
        #expect(way(to: .numbered(4)) == nil)
        offers.close(place.mailbox)
        #expect(way(to: holders[0]) == nil)
    }

    @Test func aHolderThatIgnoresItsLinkGetsTheRelayWithARepeatedTicket() {
        _ = way(to: holders[0])
        #expect(offers.trusts(holders[0], with: place, now: .seconds(19)))
        #expect(!offers.trusts(holders[0], with: place, now: .seconds(20)))
        #expect(!offers.trusts(holders[1], with: place, now: .zero))
    }

    @Test func aChunkInTransitIsForwardedOnlyUnderItsOwnershipKey() throws {
        let chunk = place.chunk
        let (own, other) = (try Fixture.owner(1).ownership, try Fixture.owner(2).ownership)
        let first = Fixture.ticket(chunk, for: holders[0], by: try own.keys(of: chunk))
        let second = Fixture.ticket(chunk, for: holders[1], by: try own.keys(of: chunk))
        let foreign = Fixture.ticket(chunk, for: holders[1], by: try other.keys(of: chunk))
        let cache = ChainCache()
        cache.expect(first).fulfil(.success([1, 2, 3]))
        let forwarded: [[UInt8]?] = [second, foreign].map { cache.bytes(for: $0)?.current }
        #expect(forwarded == [[1, 2, 3], nil])
    }
}

@Suite struct SourcePacesTests {
    private let owner = NodeID.numbered(1)
    private let holder = NodeID.numbered(2)

    /// In KiB a second.
    private func measured(owner owners: Int?, holder holders: Int? = nil, relay: Int? = nil) -> SourcePaces {
        var paces = SourcePaces()
        let speeds: [(SourcePaces.Source, Int?)] = [(.node(owner), owners), (.node(holder), holders), (.relay, relay)]
        for (source, speed) in speeds {
            if let speed { paces.note(speed * 10_240, took: .seconds(10), from: source, now: .zero) }
        }
        return paces
    }

    private func asksHolder(_ paces: SourcePaces, after seconds: Int = 0) -> Bool {
        paces.isWorthAsking(holder, insteadOf: owner, now: .seconds(seconds))
    }

    private func relay(_ paces: SourcePaces) -> ChunkRequest.RelayPace { paces.relay(comparedWith: owner, now: .zero) }

    @Test func aHolderIsAvoidedOnlyIfItIsMuchSlowerAndOnlyForAWhile() {
        #expect(asksHolder(measured(owner: nil, holder: 10)))
        #expect(asksHolder(measured(owner: 1000, holder: 400)))
        #expect(asksHolder(measured(owner: 100_000, holder: 5000)))
        #expect(!asksHolder(measured(owner: 1000, holder: 300)))
        #expect(asksHolder(measured(owner: 1000, holder: 300), after: 600))
    }

    @Test func aHolderThatFailedIsAvoidedForAWhile() {
        var failed = SourcePaces()
        failed.noteFailure(of: holder, now: .zero)
        let paces = failed
        #expect(!asksHolder(paces, after: 599))
        #expect(asksHolder(paces, after: 600))
    }

    @Test func theRelayHasToBeTwiceAsFastAsASlowOwner() {
        #expect(relay(measured(owner: 1000)) == .unknown)
        #expect(relay(measured(owner: 1000, relay: 2100)) == .faster)
        #expect(relay(measured(owner: 1000, relay: 1900)) == .slower)
        #expect(relay(measured(owner: 5000, relay: 50_000)) == .slower)
        #expect(relay(measured(owner: nil, relay: 50_000)) == .slower)
    }

    @Test func anOwnerWhosePaceIsUnknownIsProbedAfterEightChunksOfALongRun() {
        func sources(_ start: SourcePaces, secondsApart: Int = 10) -> [ChunkRequest.Source] {
            var paces = start
            var chosen: [ChunkRequest.Source] = []
            for step in 0..<10 {
                let now = Duration.seconds(step * secondsApart)
                chosen.append(paces.firstSource(from: owner, now: now))
                paces.noteChained(for: owner, now: now)
            }
            return chosen
        }
        var expected = [ChunkRequest.Source](repeating: .any, count: 10)
        #expect(sources(measured(owner: 1000)) == expected)
        #expect(sources(SourcePaces(), secondsApart: 1) == expected)
        expected[8] = .owner
        #expect(sources(SourcePaces()) == expected)
    }

    @Test func smallChunksAndOneInstantChunkDoNotMakeALineFast() {
        var paces = measured(owner: 1000)
        for _ in 0..<100 { paces.note(1000, took: .zero, from: .node(owner), now: .zero) }
        paces.note(900_000, took: .zero, from: .node(owner), now: .zero)
        #expect(relay(paces) == .unknown)
    }

    @Test func theAllowanceFollowsTheOwnersLineWithinBounds() {
        let allowances = [10_000, 100, 7].compactMap { measured(owner: $0).allowance(from: owner, now: .zero) }
        #expect(allowances[0] < Duration.seconds(1))
        #expect(allowances[1] > Duration.seconds(60))
        #expect(allowances[2] == LinkPace.longest)
    }
}
