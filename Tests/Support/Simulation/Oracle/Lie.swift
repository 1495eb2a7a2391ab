import QuloudCore

/// How a holder deceives.
enum Lie: String, Sendable, CaseIterable {
    /// Vouches for everything and stores nothing.
    case hollow
    /// Throws everything away once it has proved something, and sends that proof again.
    case replay
    /// Stores nothing, and sends what another node proved.
    case copycat
    /// Stores nothing, and makes proofs up.
    case madeUp
    /// Is there, and answers no challenge.
    case mute
    /// Says of every challenge that it is busy.
    case busy
    /// Returns other bytes than it was asked for.
    case wrongBytes
    /// Hands out the first head it ever got.
    case staleHead
    /// Takes tickets, and does nothing.
    case swallow
    /// Sends what others sent to a mailbox again.
    case parrot

    /// How it is counted.
    var fault: String { "lie: \(self)" }
}
