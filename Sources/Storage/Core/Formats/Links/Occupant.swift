/// A connection in a listener's table.
package struct Occupant: Sendable, Equatable {
    /// What it has proved.
    package enum Standing: Sendable, Equatable {
        /// It may be anybody, and be logging in.
        case unknown
        /// It has come without a login of its own.
        case guest
        case stranger
        case member
    }

    /// nil on a Unix socket.
    package let source: IPAddress?
    package let standing: Standing

    package init(from source: IPAddress?, _ standing: Standing) {
        self.source = source
        self.standing = standing
    }

    /// The one that leaves a full table for a newcomer; nil if all are members. Turning the newcomer away instead would
    /// let idle connections keep members out.
    ///
    /// Of those that have proved least, it is the oldest from the busiest source, so a flood displaces itself.
    /// - Parameter table: oldest first.
    package static func displaced(in table: [Occupant]) -> Int? {
        let unproved = table.indices.filter { table[$0].standing == .unknown || table[$0].standing == .guest }
        let candidates = unproved.isEmpty ? table.indices.filter { table[$0].standing == .stranger } : unproved
        var counts: [ArraySlice<UInt8>?: Int] = [:]
        for index in candidates { counts[table[index].household, default: 0] += 1 }
        let most = counts.values.max()
        return candidates.first { counts[table[$0].household] == most }
    }

    /// One household has a whole IPv6 /64.
    private var household: ArraySlice<UInt8>? { source?.bytes.prefix(8) }
}
