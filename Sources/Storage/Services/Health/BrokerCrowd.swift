/// The connections that the broker's port has had no room for. A count starts over after ten quiet minutes.
package struct BrokerCrowd: Codable, Sendable, Equatable {
    /// Those that were refused, or closed before they had logged in. They may have been members'.
    package var turnedAway: Int
    /// Those that were closed to make room, and are known not to have been members'.
    package var displaced: Int
    /// The address that had the most connections without a login, when one was last closed.
    package var source: String?

    package init(turnedAway: Int, displaced: Int, source: String?) {
        self.turnedAway = turnedAway
        self.displaced = displaced
        self.source = source
    }
}
