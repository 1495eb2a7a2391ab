import QuloudCore

/// What can be done with a destination now. It is derived from the `DestinationRecord`.
///
/// Each state ends by itself once its cause is gone, and none loses a replica: only `LossRule` and a comparison with the
/// store do that.
package enum DestinationState: String, Codable, CaseIterable, Sendable {
    /// Nothing is known against it, so work goes there.
    case ready
    /// It is starting, or has asked for time. Work waits with a growing pause, until the deadline makes it unresponsive.
    case busy
    /// It is unplugged or switched off. Work goes elsewhere, and it catches up later.
    case away
    /// It is there, but hangs or keeps failing. Work goes elsewhere.
    case unresponsive
    /// It has no space left, and can still be read.
    case full
    /// It takes no writes, and can still be read.
    case readOnly = "read_only"
    /// Its file system or bucket is there, and the store is not.
    case emptied
    /// It rejects this node's key or protocol, or was removed from the network.
    case refused
}

extension DestinationRecord {
    /// Whether requests get through to a destination.
    package enum Reachability: CaseIterable, Sendable {
        /// This process has not asked it yet.
        case unchecked
        case reachable
        /// An own store is being opened, which may include a check after a crash.
        case opening
        case busy
        /// A disk is unplugged, or a peer is offline.
        case absent
        /// A disk is still there, but is left alone until it has been unplugged.
        case ejected
        case unresponsive
        case refused
    }

    /// Whether a destination takes chunks.
    package enum Writability: CaseIterable, Sendable {
        case writable
        case full
        /// The last write failed. The next one is tried all the same, since only a write can show that this is over.
        case failing
        case readOnly
    }

    /// Whether a destination still has its store.
    package enum Content: CaseIterable, Sendable {
        case intact, emptied
    }
}

/// A moment by both clocks. Deadlines go by the uptime, which never jumps; the timestamp is only shown.
package struct DestinationTime: Sendable, Equatable {
    package let uptime: Duration
    package let timestamp: Timestamp

    package init(uptime: Duration, timestamp: Timestamp) { (self.uptime, self.timestamp) = (uptime, timestamp) }
}

/// One aspect of a destination, with its cause and since when it has been so.
package struct DestinationCondition<Value: Sendable & Equatable>: Sendable, Equatable {
    package private(set) var value: Value
    /// The text and the hint that status and errors print; nil if the value says it all.
    package private(set) var cause: Failure?
    /// nil if it has never changed.
    package private(set) var since: DestinationTime?

    init(_ value: Value) { self.value = value }

    mutating func set(_ new: Value, because cause: Failure? = nil, at time: DestinationTime) {
        if new != value { since = time }
        value = new
        self.cause = cause
    }
}
