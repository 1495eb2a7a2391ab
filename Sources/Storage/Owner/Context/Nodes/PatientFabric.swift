import QuloudCore

/// Waits for a broker that is away or cannot work, in one place for every operation: what the owner asks of the fabric is
/// asked again until it works, or patience is over. What is thrown for a node that does not answer passes at once.
package struct PatientFabric: OwnerFabric {
    private let base: any OwnerFabric
    private let watch: BrokerWatch
    private let time: any TimeSource
    private let patience: Duration
    private let outage: OutageClock

    /// - Parameter patience: how long an outage may last before its error counts, also for calls that come late in it.
    package init(_ base: any OwnerFabric, watch: BrokerWatch, time: any TimeSource, patience: Duration) {
        self.base = base
        self.watch = watch
        self.time = time
        self.patience = patience
        outage = OutageClock(patience: patience)
    }

    package func open(_ mailbox: MailboxID) async throws(FabricError) {
        try await patiently { () throws(FabricError) in try await base.open(mailbox) }
    }

    package func close(_ mailbox: MailboxID) async { await base.close(mailbox) }

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await patiently { () throws(FabricError) in try await base.publish(sealed, as: chunk, in: mailbox) }
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await patiently { () throws(FabricError) in try await base.has(chunk, in: mailbox) }
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await base.free(chunks, in: mailbox) }

    package func publish(_ tickets: [Ticket]) async throws(FabricError) {
        try await patiently { () throws(FabricError) in try await base.publish(tickets) }
    }

    package func receipts(
        in mailbox: MailboxID, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        try await patiently { () throws(FabricError) in
            try await base.receipts(in: mailbox, limit: limit, wait: wait)
        }
    }

    /// Not repeated: deliveries of a connection that is gone come again, and are settled then.
    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await base.settle(deliveries, settlement)
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try await patiently { () throws(FabricError) in
            try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
    }

    /// What was heard before the broker went away counts: whoever answered need not answer again.
    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        let heard = Gathered<Answer>()
        try await patiently { () throws(FabricError) in
            let left = limit - heard.all.count
            guard left > 0 else { return }
            _ = try await base.askAll(kind, patience: patience, limit: left, request: request) { bytes in
                let answer = accept(bytes)
                if let answer { heard.add(answer) }
                return answer
            }
        }
        return Array(heard.all.prefix(limit))
    }

    package func brokerTime() async throws(FabricError) -> Timestamp {
        try await patiently { () throws(FabricError) in try await base.brokerTime() }
    }

    private func patiently<Value: Sendable>(
        _ work: @Sendable () async throws(FabricError) -> Value
    ) async throws(FabricError) -> Value {
        var refused: Duration?
        var pause: Duration = .milliseconds(100)
        while true {
            let start = time.uptime
            do throws(FabricError) {
                let value = try await work()
                outage.succeeded(at: time.uptime)
                if refused != nil { watch.ends(at: time.uptime, isMended: true) }
                return value
            } catch {
                let now = time.uptime
                if error.isOfBroker {
                    // A full broker takes some chunks and refuses others, so each of them waits by itself.
                    let began = error.kind == .full ? now : outage.refused(attemptFrom: start, at: now)
                    if refused == nil {
                        refused = began
                        watch.begins(at: now)
                    }
                }
                guard let since = refused else { throw error }
                guard error.isOfBroker, now - since < patience else {
                    watch.ends(at: now, isMended: !error.isOfBroker)
                    throw error
                }
                watch.persists(error, at: now)
            }
            do {
                try await time.sleep(for: pause)
            } catch {
                watch.ends(at: time.uptime, isMended: false)
                throw FabricError(.failed, "cancelled while waiting for the broker")
            }
            pause = min(pause * 2, .seconds(2))
        }
    }
}
