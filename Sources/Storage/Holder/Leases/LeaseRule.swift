import QuloudCore

/// Decides when a holder is warned that a member has stopped renewing its leases.
enum LeaseRule {
    /// With the default settings an owner's leases end within 15 days of each other, so this is a month before the first.
    static let warningMax: Duration = .seconds(45 * 86_400)

    /// An owner renews before half of a lease is over, so less than a third is left only if it has stopped.
    /// - Parameters:
    ///   - end: of the member's last lease.
    ///   - lease: the length that the member asked for.
    static func isLapsing(end: Timestamp, lease: Duration, now: Timestamp) -> Bool {
        end.since(now) < min(warningMax, lease / 3)
    }
}
