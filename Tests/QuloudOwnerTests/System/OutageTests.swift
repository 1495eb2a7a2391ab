import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudCore

/// Whatever the owner does, a broker that goes away in the middle costs time only, and is spoken of once.
@Suite(.virtualTime, .timeLimit(.minutes(10))) struct OutageTests {
    enum Operation: String, CaseIterable, Sendable { case backup, restore, audit, heal, recover, renew, locate }

    @Test(arguments: Operation.allCases) func everyOperationRidesItOut(_ operation: Operation) async throws {
        try await World.with(holders: 4) { world, _ in
            let owner = try world.owner()
            owner.tree.fillHome()
            let snapshot = try await owner.backup().snapshot
            if operation == .heal { try await loseSome(owner) }
            let begun = Once()
            // In the middle of it: something has crossed already.
            world.fabric.tap { crossing in
                guard Self.isPart(crossing.kind, of: operation), begun.isFirst else { return }
                world.fabric.setReachable(false)
                Task {
                    try await world.time.sleep(for: .seconds(60))
                    world.fabric.setReachable(true)
                }
            }
            let told = Shared<[Note]>([])
            _ = owner.context.broker.listen { note in told.withLock { $0.append(note) } }
            switch operation {
            case .backup:
                owner.tree.write("/home/more", testBytes(3 << 20, seed: 9))
                #expect(try await owner.backup().isProtected)
            case .restore: #expect(try await owner.restore(snapshot) == owner.original)
            case .audit:
                let result = try await owner.audit()
                #expect(result.valid == result.challenged && result.silent.isEmpty && result.lost.isEmpty, "\(result)")
            case .heal:
                let result = try await owner.heal()
                #expect(result.chunks > 0 && result.healed == result.chunks, "\(result)")
            case .recover: #expect(try await owner.recover().snapshots.map(\.id) == [snapshot.id])
            case .renew:
                owner.pass(owner.context.settings.lease * 3 / 4)
                #expect(try await RenewLeases(owner.context).run() > 0)
            case .locate:
                let chunks = Set(try await owner.catalog.replicas(after: nil, on: nil, limit: 5).map(\.chunk))
                #expect(try await Locator(owner.context).locate(owner.handles(of: Array(chunks))).count == chunks.count)
            }
            let notes = told.value
            #expect(notes.first?.text.hasPrefix("the broker is unreachable") == true, "\(notes)")
            #expect(notes.last?.text.hasPrefix("the broker is working again") == true, "\(notes)")
            #expect(notes.count == 2, "\(notes)")
        }
    }

    private static func isPart(_ kind: Crossing.Kind, of operation: Operation) -> Bool {
        switch operation {
        case .backup, .heal: kind == .ticket
        case .restore: kind == .answer(.retrieve)
        case .audit: kind == .question(.prove)
        case .recover: kind == .answer(.locate)
        case .renew: kind == .question(.renew)
        case .locate: kind == .question(.locate)
        }
    }

    private func loseSome(_ owner: TestOwner) async throws {
        let some = try await owner.catalog.replicas(after: nil, on: nil, limit: 4)
        try await owner.catalog.apply(some.map { ReplicaChange($0, .lose(.silent, at: owner.time.now)) })
    }

    /// A call that loses the connection soon after every start may be the cause, and must still give up.
    @Test(arguments: [(secondsUp: 700, outages: 2, goesOn: true), (secondsUp: 20, outages: 30, goesOn: false)])
    func aLongCallDoesNotAddUpSeparateOutages(row: (secondsUp: Int, outages: Int, goesOn: Bool)) async throws {
        let time = TestTime.virtual
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        let fabric = SimulatedFabric(time: time, rules: rules)
        defer { fabric.close() }
        let relay = fabric.owner()
        let patient = BrokerWait(BrokerWatch(), time: time, patience: .seconds(600))
        try await patient.retrying { () throws(FabricError) in try await relay.open(.numbered(1)) }
        let call = Task {
            try await patient.retrying { () throws(FabricError) in
                try await relay.receipts(in: .numbered(1), limit: 1, wait: .seconds(1000))
            }
        }
        for _ in 0..<row.outages {
            try await time.sleep(for: .seconds(row.secondsUp))
            fabric.setReachable(false)
            try await time.sleep(for: .seconds(5))
            fabric.setReachable(true)
            _ = try await patient.retrying { () throws(FabricError) in try await relay.brokerTime() }
        }
        let wentOn = (try? await call.value) != nil
        #expect(wentOn == row.goesOn)
    }

    /// A broker that stays away ends the work, with its own name; a node that is silent is none of its business.
    @Test func patienceHasAnEnd() async throws {
        let time = ManualTime()
        let fabric = SimulatedFabric(time: time)
        let watch = BrokerWatch()
        let relay = fabric.owner()
        let patient = BrokerWait(watch, time: time, patience: .seconds(600))
        let mailbox = MailboxID.numbered(1)
        await #expect(throws: FabricError(.nobody, "ask node \(NodeID.numbered(7).short) to prove: nobody listens")) {
            try await patient.retrying { () throws(FabricError) in
                try await relay.ask(.numbered(7), .prove, timeout: .seconds(1)) { _ in [] }
            }
        }
        #expect(!watch.isInTrouble)
        fabric.setReachable(false)
        let told = Shared<[Note]>([])
        _ = watch.listen { note in told.withLock { $0.append(note) } }
        let opening = Task { try await patient.retrying { () throws(FabricError) in try await relay.open(mailbox) } }
        var waited = 0
        while !opening.isCancelled, time.uptime < .seconds(700) {
            await time.waitForSleepers(1)
            if time.uptime >= .seconds(598) { break }
            time.advance(by: .seconds(2))
            waited += 1
        }
        #expect(watch.isInTrouble && waited > 200)
        time.advance(by: .seconds(3))
        let error = await #expect(throws: FabricError.self) { try await opening.value }
        #expect(error?.kind == .unreachable)
        #expect(!watch.isInTrouble)
        #expect(told.value.count == 1, "given up is not mended: \(told.value)")
    }
}

/// True once.
private final class Once: Sendable {
    private let used = Mutex(false)
    var isFirst: Bool {
        used.withLock { used in
            defer { used = true }
            return !used
        }
    }
}
