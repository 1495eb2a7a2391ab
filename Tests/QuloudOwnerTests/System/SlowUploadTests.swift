import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

/// An upload that waits for its rate limit learns nothing about the broker in the meantime.
@Suite(.virtualTime, .timeLimit(.minutes(10))) struct SlowUploadTests {
    enum Upload: CaseIterable { case chunk, tickets }

    /// Each outage begins just before an attempt reaches the broker. No other call runs.
    struct Row {
        let wait: Int
        let outages: Int
        var length = 2
        var givesUpWithin: Int?
    }

    @Test(
        arguments: Upload.allCases,
        [
            Row(wait: 700, outages: 2), Row(wait: 40, outages: 20), Row(wait: 40, outages: 2, length: 500),
            Row(wait: 40, outages: 1, length: 5000, givesUpWithin: 650),
            // The upload itself may be what breaks the connection.
            Row(wait: 15, outages: 1000, givesUpWithin: 1500),
        ])
    func eachOutageHasItsOwnTimeout(upload: Upload, row: Row) async throws {
        let time = TestTime.virtual
        let fabric = SimulatedFabric(time: time)
        defer { fabric.close() }
        let line = BreakingLine(fabric: fabric, time: time, row: row)
        let limited = LimitedUploads(base: fabric.owner(), waitForLimit: { await line.waitForLimit() })
        let watch = BrokerWatch()
        let patient = BrokerWait(watch, time: time, patience: .seconds(600))
        try await patient.retrying { () throws(FabricError) in try await limited.open(.numbered(1)) }
        let start = time.uptime
        var failure: FabricError?
        do throws(FabricError) {
            switch upload {
            case .chunk:
                try await patient.uploading(probing: limited) { () throws(FabricError) in
                    try await limited.publish([1], as: .numbered(1), in: .numbered(1))
                }
            case .tickets:
                try await patient.uploading(probing: limited) { () throws(FabricError) in try await limited.publish([])
                }
            }
        } catch { failure = error }
        let took = time.uptime - start
        await line.repair?.value
        #expect(!watch.isInTrouble)
        if let limit = row.givesUpWithin {
            #expect(failure?.kind == .unreachable)
            #expect(took >= .seconds(600) && took <= .seconds(limit))
        } else {
            #expect(failure == nil)
            #expect(watch.mended == row.outages)
            #expect(await line.attempts == row.outages + 1)
        }
    }
}

private actor BreakingLine {
    private let fabric: SimulatedFabric
    private let time: any TimeSource
    private let row: SlowUploadTests.Row
    private(set) var attempts = 0
    private(set) var repair: Task<Void, Never>?

    init(fabric: SimulatedFabric, time: any TimeSource, row: SlowUploadTests.Row) {
        self.fabric = fabric
        self.time = time
        self.row = row
    }

    func waitForLimit() async {
        try? await time.sleep(for: .seconds(row.wait))
        attempts += 1
        guard attempts <= row.outages else { return }
        fabric.setReachable(false)
        repair = Task {
            try? await time.sleep(for: .seconds(row.length))
            fabric.setReachable(true)
        }
    }
}

private struct LimitedUploads: Relay {
    let base: any Relay
    let waitForLimit: @Sendable () async -> Void

    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        await waitForLimit()
        try await base.publish(sealed, as: chunk, in: mailbox)
    }

    func publish(_ tickets: [Ticket]) async throws(FabricError) {
        await waitForLimit()
        try await base.publish(tickets)
    }

    func open(_ mailbox: MailboxID) async throws(FabricError) { try await base.open(mailbox) }
    func close(_ mailbox: MailboxID) async { await base.close(mailbox) }
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await base.free(chunks, in: mailbox) }
    func brokerTime() async throws(FabricError) -> Timestamp { try await base.brokerTime() }

    func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await base.has(chunk, in: mailbox)
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await base.receipts(in: mailbox, limit: limit, wait: wait)
    }

    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await base.settle(deliveries, settlement)
    }

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await base.askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }
}
