import QuloudCore
import QuloudPresentation

/// What became of the link to a broker.
enum LinkChange: Sendable, Equatable {
    /// With the reason.
    case lost(String)
    case back
}

/// Tells when the daemon's link to its broker is lost, and when it is back.
struct LinkWatch: Sendable {
    let changes: @Sendable () -> AsyncStream<LinkChange>
    let time: any TimeSource
    let log: @Sendable (Note) -> Void

    /// Runs until cancelled.
    /// - Parameter isAway: the node started without its broker.
    func run(isAway: Bool = false) async {
        var lostAt = isAway ? time.uptime : nil
        for await change in changes() {
            switch change {
            case .lost(let reason):
                guard lostAt == nil else { continue }
                lostAt = time.uptime
                log(Note(.brokerLost, "lost the connection to the broker: \(reason)"))
            case .back:
                guard let since = lostAt else { continue }
                lostAt = nil
                log(Note(.brokerBack, "reconnected to the broker after \(HumanText.duration(time.uptime - since))"))
            }
        }
        // The connection was closed; the daemon goes on until it is told to stop.
        _ = try? await Promise<Void>().value()
    }
}
