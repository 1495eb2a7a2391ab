import QuloudCore
import QuloudEventLogs
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct LogDurabilityTests {
    @discardableResult
    private func giveSpool(to home: Home) -> EventLogExtension {
        let logs = EventLogExtension(EventLogs(InMemoryLogSpool(), LogRules(), time: home.time))
        home.extensions = ExtensionList([logs])
        return logs
    }

    private func append(_ number: UInt64, in home: Home, uploads: Bool = true) async throws {
        let part = LogPart(log: try LogName("door"), key: number, texts: [try EventText("{\"n\":\(number)}".utf8)])
        _ = try await LogService(home.node().owner()).append(part)
        if uploads { try await home.perform(LogSendRequest(log: "door")) }
    }

    private func recoveredEvents(of home: Home) async throws -> Int {
        home.loseMachine()
        giveSpool(to: home)
        try await home.perform(RecoverRequest())
        return try await home.perform(LogQueryRequest(log: "door")).events.count
    }

    @Test func aCleanStopUploadsWaitingEvents() async throws {
        try await Home.with { home in
            let logs = giveSpool(to: home)
            try await append(1, in: home)
            try await append(2, in: home, uploads: false)
            try await logs.finish(for: home.node().owner())
            #expect(try await recoveredEvents(of: home) == 2)
        }
    }

    @Test func aStopDoesNotWaitLongForTheBroker() async throws {
        try await Home.with { home in
            let logs = giveSpool(to: home)
            try await append(1, in: home, uploads: false)
            home.fabric.setReachable(false)
            let start = home.time.uptime
            try await logs.finish(for: home.node().owner())
            #expect(home.time.uptime - start < .seconds(30))
            home.fabric.setReachable(true)
            try await append(2, in: home)
            #expect(try await recoveredEvents(of: home) == 2)
        }
    }

    @Test func resealedEventsNeedNoneOfTheirOldChunks() async throws {
        try await Home.with { home in
            home.settings.guardFor = .zero
            giveSpool(to: home)
            for number: UInt64 in 1...3 { try await append(number, in: home) }
            let links = try await home.catalog.links(of: "door")
            // The second time, the events have to come from the holder.
            for _ in 1...2 {
                let old = try await home.catalog.batches(of: "door").flatMap(\.chunks).map(\.id)
                let report = try await home.perform(RotateRequest(reseals: true))
                #expect(report.chunks == 3 && report.logsLeft == nil)
                try await home.perform(PruneRequest())
                #expect(try await home.catalog.chunks(old).isEmpty)
                #expect(try await recoveredEvents(of: home) == 3)
                #expect(try await home.catalog.chunks(old).isEmpty)
            }
            #expect(try await home.catalog.links(of: "door") == links)
            try await append(4, in: home)
            let verified = try await home.perform(LogVerifyRequest(log: "door"))
            #expect(verified.events == 4 && verified.damaged == 0)
            try await home.perform(LogProveRequest(log: "door", number: 2))
        }
    }

    @Test func resealingKeepsTheOldChunksOfEventsWhileAHolderIsAway() async throws {
        try await Home.with(holders: 2) { home in
            giveSpool(to: home)
            try await append(1, in: home)
            let before = try await home.catalog.batches(of: "door")
            home.holders[1].blobs.setAbsent(true)
            await #expect(throws: Failure.self) { try await home.perform(RotateRequest(reseals: true)) }
            #expect(try await home.catalog.batches(of: "door") == before)
        }
    }
}
