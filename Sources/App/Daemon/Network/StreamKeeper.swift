import QuloudCore
import QuloudNATS

/// Recreates the streams that a restarted server has lost, which members and strangers may not do.
struct StreamKeeper {
    let streams: FabricSettings
    let log: FabricLog
    var hasReported = false

    /// Reports the first of consecutive failures. The server's supervisor reports a server that is down.
    mutating func restore(at broker: NATSSettings) async {
        do throws(FabricError) {
            try await FabricLink.prepare(broker, streams, log: log)
            hasReported = false
        } catch {
            guard !hasReported, error.kind != .unreachable, !Task.isCancelled else { return }
            hasReported = true
            log(Note(.brokerDelayed, "cannot recreate the broker's streams: \(error); retrying"))
        }
    }
}
