import QuloudCore
import QuloudCrypto
import Synchronization

/// Exchanges that members have begun. Each member has a few at most, and idle ones are forgotten.
final class Sessions<Value: Sendable>: Sendable {
    private typealias Kept = (id: Bytes32, value: Value, usedAt: Duration)

    private static var perMember: Int { 4 }
    private static var idleMax: Duration { .seconds(600) }

    private let all = Mutex<[NodeID: [Kept]]>([:])

    /// - Parameter change: gets nil for an unknown session, and ends one by setting it to nil.
    func change<Result: Sendable>(
        _ id: Bytes32, of member: NodeID, now: Duration, _ change: (inout Value?) throws(RoomError) -> Result
    ) throws(RoomError) -> Result {
        expire(now: now)
        return try all.withLock { all throws(RoomError) in
            var value = all[member]?.first { $0.id == id }?.value
            let result = try change(&value)
            let others = all[member, default: []].filter { $0.id != id }
            all[member] = (others + (value.map { [(id, $0, now)] } ?? [])).suffix(Self.perMember)
            return result
        }
    }

    func expire(now: Duration) {
        all.withLock { all in
            all = all.mapValues { $0.filter { now - $0.usedAt < Self.idleMax } }.filter { !$0.value.isEmpty }
        }
    }
}

/// The node through which each card is connected to each room.
final class Connections: Sendable {
    private let leases = Mutex<[[Bytes32]: (node: NodeID, until: Duration)]>([:])

    /// Takes or renews the lease.
    func connect(_ card: Bytes32, to room: Bytes32, through node: NodeID, now: Duration) throws(RoomError) {
        try leases.withLock { leases throws(RoomError) in
            leases = leases.filter { $0.value.until > now }
            try RoomError.require(
                leases[[room, card]]?.node ?? node == node, .alreadyConnected, .respondent,
                "this card is connected from another machine")
            try RoomError.require(
                leases[[room, card]] != nil || leases.values.count { $0.node == node } < 4 * RoomLimits.rooms,
                .limitExceeded, .respondent, "this member has connected too many cards")
            leases[[room, card]] = (node, now + RoomLimits.lease)
        }
    }
}
