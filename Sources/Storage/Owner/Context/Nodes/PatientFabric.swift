import QuloudCore
import QuloudRuntime
import Synchronization

/// The one place that deals with a broker that is away or cannot work. Calls are repeated until they work or patience is
/// over; requests may go to the linked holders instead. A node's silence is passed on at once.
package struct PatientFabric: OwnerFabric {
    let base: any OwnerFabric
    let time: any TimeSource
    /// nil makes requests wait for the broker, as everything else does.
    var bypass: BrokerBypass?
    private let watch: BrokerWatch
    private let outage: OutageClock

    /// - Parameter patience: how long an outage may last before its error counts, also for calls that come late in it.
    package init(_ base: any OwnerFabric, watch: BrokerWatch, time: any TimeSource, patience: Duration) {
        self.base = base
        self.watch = watch
        self.time = time
        outage = OutageClock(patience: patience)
    }

    package func open(_ mailbox: MailboxID) async throws(FabricError) {
        try await patiently { () throws(FabricError) in try await base.open(mailbox) }
    }

    package func close(_ mailbox: MailboxID) async { await base.close(mailbox) }

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await upload { () throws(FabricError) in try await base.publish(sealed, as: chunk, in: mailbox) }
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await patiently { () throws(FabricError) in try await base.has(chunk, in: mailbox) }
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await base.free(chunks, in: mailbox) }

    package func publish(_ tickets: [Ticket]) async throws(FabricError) {
        try await upload { () throws(FabricError) in try await base.publish(tickets) }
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
        if bypass != nil {
            do throws(FabricError) {
                return try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
            } catch {
                guard error.isOfBroker, await bypass?.links.reachesAnyHolder() == false else { throw error }
            }
        }
        return try await patiently(by: bypass?.relinking) { () throws(FabricError) in
            try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
    }

    /// What was heard before the broker went away counts: whoever answered need not answer again.
    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        // `accept` takes each node's answer only once, so those from before a failure have to be kept.
        let heard = Gathered<Answer>()
        @Sendable func keep(_ bytes: [UInt8]) -> Answer? {
            let answer = accept(bytes)
            if let answer { heard.add(answer) }
            return answer
        }
        @Sendable func askBroker() async throws(FabricError) {
            let left = limit - heard.all.count
            if left > 0 {
                _ = try await base.askAll(kind, patience: patience, limit: left, request: request, accept: keep)
            }
        }
        func askPatiently() async throws(FabricError) {
            let cancellation = try await patiently { () throws(FabricError) -> FabricError? in
                let before = heard.all.count
                do throws(FabricError) { try await askBroker() } catch {
                    // A caller that has heard enough cancels, and its answers show that the broker works.
                    guard Task.isCancelled, heard.all.count > before else { throw error }
                    return error
                }
                return nil
            }
            if let cancellation { throw cancellation }
        }
        guard let bypass else {
            try await askPatiently()
            return Array(heard.all.prefix(limit))
        }
        // A holder that has lost the broker hears only its link.
        var asksLinks = kind == .announce
        do throws(FabricError) { try await askBroker() } catch {
            guard error.isOfBroker else { throw error }
            asksLinks = try await isLinkedBeforeBrokerReturns(bypass.links)
            if asksLinks { bypass.notePartialBroadcast() } else { try await askPatiently() }
        }
        if asksLinks, case let left = limit - heard.all.count, left > 0 {
            _ = await bypass.links.askLinked(kind, patience: patience, limit: left, request: request, accept: keep)
        }
        return Array(heard.all.prefix(limit))
    }

    /// Throws when patience with the broker is over.
    private func isLinkedBeforeBrokerReturns(_ links: any DirectLinks) async throws(FabricError) -> Bool {
        if await links.reachesAnyHolder() { return true }
        let first = await withTaskGroup(of: Result<Bool, FabricError>.self) { group in
            group.addTask {
                do throws(FabricError) { _ = try await brokerTime() } catch { return .failure(error) }
                return .success(false)
            }
            group.addTask {
                while (try? await time.sleep(for: .seconds(1))) != nil {
                    if await links.reachesAnyHolder() { return .success(true) }
                }
                return .success(false)
            }
            defer { group.cancelAll() }
            return await group.next()
        }
        return try (first ?? .success(false)).get()
    }

    package func brokerTime() async throws(FabricError) -> Timestamp {
        try await patiently { () throws(FabricError) in try await base.brokerTime() }
    }

    /// Repeating a rate-limited upload can take minutes, so a small request finds the end of each outage instead.
    private func upload(_ work: @Sendable () async throws(FabricError) -> Void) async throws(FabricError) {
        for _ in 0..<outage.interruptionsMax {
            let isInterrupted = Mutex(false)
            try await patiently { () throws(FabricError) in
                if isInterrupted.withLock({ $0 }) { return try await probeBroker() }
                do throws(FabricError) { try await work() } catch {
                    isInterrupted.withLock { $0 = error.kind == .unreachable }
                    throw error
                }
            }
            guard isInterrupted.withLock({ $0 }) else { return }
        }
        try await patiently(work)
    }

    private func probeBroker() async throws(FabricError) {
        do throws(FabricError) { _ = try await base.brokerTime() } catch {
            // The upload itself shows whether any other refusal applies to it.
            if error.kind == .unreachable || error.kind == .unable || Task.isCancelled { throw error }
        }
    }

    private func patiently<Value: Sendable>(
        by clock: OutageClock? = nil, _ work: @Sendable () async throws(FabricError) -> Value
    ) async throws(FabricError) -> Value {
        var refused: Duration?
        let outage = clock ?? outage
        var backoff = Backoff(.milliseconds(100), upTo: .seconds(2))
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
                    if error.kind == .unreachable, now - start > OutageClock.longAttempt { refused = began }
                }
                guard let since = refused else { throw error }
                guard error.isOfBroker, now - since < outage.patience else {
                    // These errors come from a broker that works.
                    watch.ends(at: now, isMended: error.isSilence || error.kind == .occupied)
                    throw error
                }
                watch.persists(error, at: now)
            }
            do {
                try await time.sleep(for: backoff.next())
            } catch {
                watch.ends(at: time.uptime, isMended: false)
                throw FabricError(.failed, "cancelled while waiting for the broker")
            }
        }
    }
}
