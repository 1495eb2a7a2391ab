import QuloudCore
import QuloudCrypto
import QuloudSharing
import Synchronization

/// The rooms that this node takes part in. Each has a log, which is read once and then followed in memory.
package struct RoomBook: Sendable {
    final class Cache: Sendable {
        fileprivate let rooms = Mutex<[String: Slot]>([:])

        /// The rooms that have been read so far.
        var states: [RoomState] { rooms.withLock { Array($0.values) }.compactMap { $0.state.withLock { $0 } } }
    }

    fileprivate final class Slot: Sendable {
        let turn = AsyncLock()
        let state = Mutex<RoomState?>(nil)
    }

    private static let (prefix, digits) = ("room-", 32)

    let store: any RoomStore
    let cache: Cache
    let warn: @Sendable (String) -> Void

    package static func log(of room: Bytes32) -> String { prefix + room.hex.prefix(digits) }

    static func isOfRoom(_ log: String) -> Bool {
        log.hasPrefix(prefix) && log.utf8.count == prefix.count + digits
            && log.dropFirst(prefix.count).allSatisfy(\.isHexDigit)
    }

    /// A log that cannot be read keeps nobody from the others.
    package func all() async throws -> [RoomState] {
        var rooms: [RoomState] = []
        for log in try await store.names() where Self.isOfRoom(log) {
            do {
                rooms.append(try await change(log) { _ in [] })
            } catch {
                try Task.checkCancellation()
                warn("cannot read the room in log \(log): \(Failure(explaining: error).message)")
            }
        }
        return rooms.filter { $0.known != nil }
    }

    /// nil for a room that is not here. It leaves no trace, so a peer may ask for any id.
    package func state(of room: Bytes32) async throws -> RoomState? {
        let log = Self.log(of: room)
        if cache.rooms.withLock({ $0[log] }) == nil, try await !store.names().contains(log) { return nil }
        let state = try await change(log) { _ in [] }
        return state.known?.id == room ? state : nil
    }

    /// Logs what `decide` returns, and returns the new state. One change of a room runs at a time.
    @discardableResult
    package func change(_ room: Bytes32, _ decide: (RoomState) throws -> [RoomEntry]) async throws -> RoomState {
        try await change(Self.log(of: room)) { state in
            try RoomError.require(state.known?.id ?? room == room, .definitionChanged, .host, "two rooms have one id")
            return try decide(state)
        }
    }

    private func change(_ log: String, _ decide: (RoomState) throws -> [RoomEntry]) async throws -> RoomState {
        let slot = cache.rooms.withLock { rooms in
            let slot = rooms[log] ?? Slot()
            rooms[log] = slot
            return slot
        }
        return try await slot.turn.withLock {
            var state = slot.state.withLock { $0 } ?? RoomState()
            if state.known == nil { try await store.each(in: log) { try state.apply($0) } }
            slot.state.withLock { $0 = state }
            let entries = try decide(state)
            guard !entries.isEmpty else { return state }
            for entry in entries { try state.apply(entry) }
            // After a failed append, only the log knows whether it has the entries.
            slot.state.withLock { $0 = nil }
            try await store.append(entries.map { ($0.kind, $0.encoded) }, to: log)
            slot.state.withLock { $0 = state }
            return state
        }
    }

    /// The host's records from a position on, as many as one message takes.
    func page(of room: Bytes32, from start: Int) async throws -> TranscriptPage {
        var (page, space) = (TranscriptPage([], next: nil), 400 << 10)
        for entry in try await store.entries(of: Self.log(of: room), after: start, limit: 32) {
            space -= entry.bytes.count
            guard space >= 0 || page.next == nil else { break }
            if case .record(let record) = try RoomEntry(encoded: entry.bytes) { page.records.append(record) }
            page.next = entry.position
        }
        return page
    }
}
