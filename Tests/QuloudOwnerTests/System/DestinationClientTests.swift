import QuloudCore
import QuloudFixtures
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.virtualTime, .timeLimit(.minutes(10))) struct DestinationClientTests {
    private struct Bench {
        let time = TestTime.virtual
        let fabric: SimulatedFabric
        let slot = ConnectionSlot<any Relay>()
        let context: OwnerContext
        let uploads = Latest(0)

        init(_ edit: (inout OwnerSettings, TestTime) -> Void = { _, _ in }) throws {
            var rules = SimulatedFabric.Rules()
            rules.hurries = false
            fabric = SimulatedFabric(time: time, rules: rules)
            fabric.tap { [uploads] in if $0.kind == .data { uploads.update { $0 += 1 } } }
            slot.set(.success(fabric.owner()))
            var settings = OwnerSettings()
            edit(&settings, time)
            context = OwnerContext(
                keys: try Fixture.owner(), catalog: InMemoryOwnerCatalog(), broker: BrokerChannel(in: slot), time: time,
                entropy: SeededEntropy(seed: 1), settings: settings, ownNode: nil)
        }

        /// Runs a holder that answers renewals, and nothing else.
        func serve() async -> Task<Void, any Error> {
            let task = Task { try await fabric.holder().serve(as: node) { $0.kind == .renew ? [1] : nil } }
            await fabric.waitUntilServing([node])
            return task
        }

        @discardableResult
        func ask(_ kind: QuestionKind, timeout: Int, _ policy: RequestPolicy = RequestPolicy()) async -> FabricError? {
            do throws(FabricError) {
                _ = try await context.with(policy).client.ask(node, kind, timeout: .seconds(timeout)) { _ in [1] }
                return nil
            } catch { return error }
        }

        var state: DestinationState { context.destinations[node].state }
    }

    private static let node = NodeID.numbered(1)
    private static let sealed: [UInt8] = [1, 2, 3]
    private static let chunk = SealedChunk.id(of: sealed)

    private func offer(to holder: UInt64) -> Offer {
        let ticket = Ticket(address: .node(.numbered(holder)), chunk: Self.chunk, request: [1])
        return Offer(ticket, chunks: [Offer.Chunk(Self.chunk, sealed: Self.sealed)])
    }

    @Test func onlyAFullDeadlineMakesAHolderUnresponsive() async throws {
        let bench = try Bench()
        defer { bench.fabric.close() }
        await bench.ask(.renew, timeout: 30)
        #expect(bench.state == .away)
        let serving = await bench.serve()
        defer { serving.cancel() }
        await bench.ask(.renew, timeout: 30)
        #expect(bench.state == .ready)

        await bench.ask(.prove, timeout: 5)
        await bench.ask(.retrieve, timeout: 60)
        await bench.ask(.locate, timeout: 60, RequestPolicy().restoring)
        #expect(bench.state == .busy)
        await bench.ask(.prove, timeout: 60)
        #expect(bench.state == .unresponsive)
        #expect(bench.context.destinations[Self.node].missedAt == nil, "only a liveness check counts towards a loss")
        await bench.ask(.renew, timeout: 30)
        #expect(bench.state == .ready)
    }

    @Test func anOutageBlamesNobody() async throws {
        let bench = try Bench()
        defer { bench.fabric.close() }
        bench.fabric.setReachable(false)
        var withStores = RequestPolicy()
        withStores.goesOnWithStores = true
        let atOnce = await bench.ask(.renew, timeout: 30, withStores)
        #expect(atOnce?.isOutOfReach == true && bench.time.uptime < .seconds(1))

        try await bench.time.sleep(for: .seconds(10))
        let inVain = await bench.ask(.renew, timeout: 30)
        #expect(inVain?.kind == .unreachable && inVain?.isOutOfReach == false && bench.time.uptime >= .seconds(600))
        #expect(bench.state == .ready)
    }

    @Test func aRequestThatStrangersDoNotTakeSaysNothingOfThem() async throws {
        let bench = try Bench { settings, time in
            settings.strangers = Strangers(time: time, isMember: { _ in false }, askHost: { [Self.node] })
        }
        defer { bench.fabric.close() }
        #expect(await bench.ask(.witness, timeout: 30)?.kind == .nobody)
        #expect(bench.state == .ready)
    }

    @Test func strangersAreNotOfflineWhileTheHostRefusesThisNode() async throws {
        let isRefused = Latest(true)
        let bench = try Bench { settings, time in
            settings.strangers = Strangers(
                time: time, account: BrokerChannel(in: ConnectionSlot(absence: FabricError(.unreachable, "away"))),
                isMember: { _ in false },
                askHost: { () throws(FabricError) in
                    if isRefused.value { throw FabricError(.denied, "it was expelled") }
                    return [Self.node]
                })
        }
        defer { bench.fabric.close() }
        await bench.ask(.renew, timeout: 30)
        bench.context.destinations.apply(.missedCheck, to: Self.node)
        #expect(bench.state == .refused)
        #expect(bench.context.destinations[Self.node].cause?.message.hasSuffix("it was expelled") == true)
        isRefused.set(false)
        await bench.ask(.renew, timeout: 30)
        #expect(bench.state == .away)
    }

    @Test func aChunkIsUploadedOnceUnlessTheBrokerLosesIt() async throws {
        let bench = try Bench()
        defer { bench.fabric.close() }
        let session = bench.context.client.upload(.numbered(1), over: nil, limits: [])
        try await session.open()
        #expect(try await session.offer([offer(to: 1), offer(to: 2)]).isEmpty)
        #expect(try await session.offer([offer(to: 3)]).isEmpty)
        #expect(bench.uploads.value == 1 && bench.fabric.ticketCount == 3)

        bench.fabric.forgetEverything()
        #expect(try await session.offer([offer(to: 1)]) == [Self.chunk])
        #expect(bench.uploads.value == 2 && bench.fabric.dataCount == 1)
        await session.withdraw([Self.chunk])
        #expect(bench.fabric.dataCount == 0)
    }

    @Test func anUploadGoesOnOverANewConnection() async throws {
        let bench = try Bench()
        let other = SimulatedFabric(time: bench.time)
        defer { for fabric in [bench.fabric, other] { fabric.close() } }
        let session = bench.context.client.upload(.numbered(1), over: nil, limits: [])
        try await session.open()
        bench.slot.set(.failure(FabricError(.unreachable, "not connected")))
        let offering = Task { try await session.offer([offer(to: 1)]) }
        try await bench.time.sleep(for: .seconds(30))
        bench.slot.set(.success(other.owner()))
        _ = try await offering.value
        #expect(other.dataCount == 1 && other.ticketCount == 1 && session.disruptions == 1)
    }
}
