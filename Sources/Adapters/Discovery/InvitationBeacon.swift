/// Announces an invitation on the local network, until it is let go or told to end.
///
/// It tells nobody more than that this machine has a broker and an invitation with this number.
package final class InvitationBeacon: Sendable {
    /// How long to wait for the daemon's word that it takes the announcement.
    private static let patience = Duration.seconds(5)
    /// Between two attempts to reach a daemon that went away.
    private static let pause = Duration.seconds(2)

    private let loop: AvahiLoop

    /// Returns when the daemon has taken the announcement; guests hear of it about a second later. It lasts from then on: under
    /// another name if somebody has this one, and over restarts of the daemon.
    ///
    /// - Parameters:
    ///   - number: what the invitation's code begins with.
    ///   - port: where the broker listens.
    /// - Throws: at once, when no Avahi daemon runs here.
    package init(number: Int, port: UInt16) async throws(DiscoveryError) {
        loop = try AvahiLoop()
        let record = InvitationRecord(number: number)
        try await loop.run(patience: Self.patience) { loop, answer in
            Self.announce(record, port, loop, answer)
        }
    }

    deinit { loop.end() }

    /// Takes the announcement back. Does not wait until guests know.
    package func end() { loop.end() }

    private static func announce(
        _ record: InvitationRecord, _ port: UInt16, _ loop: AvahiLoop, _ answer: Answer<Void>
    ) {
        repeat {
            do throws(DiscoveryError) {
                let announcement = try ServiceAnnouncement(
                    "Quloud invitation \(record.number)", type: InvitationRecord.serviceType, texts: record.texts,
                    port: port, AvahiConnection(loop))
                // Nobody may want it any more by the time that the daemon answers.
                while !loop.isOver {
                    try announcement.follow()
                    answer.give(.success(()))
                    _ = loop.turn()
                }
            } catch {
                // Only the first attempt has somebody who waits for it.
                answer.give(.failure(error))
            }
        } while loop.wait(pause)
    }
}
