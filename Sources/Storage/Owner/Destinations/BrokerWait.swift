import QuloudCore
import QuloudRuntime
import Synchronization

/// Repeats a call while the broker is away or cannot work. A node's silence is passed on at once.
package struct BrokerWait: Sendable {
    private let watch: BrokerWatch
    private let time: any TimeSource
    private let patience: Duration
    private let outage: OutageClock

    /// - Parameter patience: how long an outage may last before its error counts, also for calls that come late in it.
    package init(_ watch: BrokerWatch, time: any TimeSource, patience: Duration, clock: OutageClock = OutageClock()) {
        self.watch = watch
        self.time = time
        self.patience = patience
        outage = clock
    }

    /// Repeating a rate-limited upload can take minutes, so a small request finds the end of each outage instead.
    package func uploading<Value: Sendable>(
        probing broker: any Broadcast, _ work: @Sendable () async throws(FabricError) -> Value
    ) async throws(FabricError) -> Value {
        for _ in 0..<OutageClock.interruptionsMax(patience) {
            let isInterrupted = Mutex(false)
            let value = try await retrying { () throws(FabricError) -> Value? in
                if isInterrupted.withLock({ $0 }) {
                    try await probe(broker)
                    return nil
                }
                do throws(FabricError) { return try await work() } catch {
                    isInterrupted.withLock { $0 = error.kind == .unreachable }
                    throw error
                }
            }
            if let value { return value }
        }
        return try await retrying(work)
    }

    private func probe(_ broker: any Broadcast) async throws(FabricError) {
        do throws(FabricError) { _ = try await broker.brokerTime() } catch {
            // The upload itself shows whether any other refusal applies to it.
            if error.kind == .unreachable || error.kind == .unable || Task.isCancelled { throw error }
        }
    }

    package func retrying<Value: Sendable>(_ work: @Sendable () async throws(FabricError) -> Value)
        async throws(FabricError) -> Value
    {
        var refused: Duration?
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
                    let began =
                        error.kind == .full ? now : outage.refused(attemptFrom: start, at: now, patience: patience)
                    if refused == nil {
                        refused = began
                        watch.begins(at: now)
                    }
                    if error.kind == .unreachable, now - start > OutageClock.longAttempt { refused = began }
                }
                guard let since = refused else { throw error }
                guard error.isOfBroker, now - since < patience else {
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
