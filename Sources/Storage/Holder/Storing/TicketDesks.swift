import QuloudCore
import Synchronization

/// Sorts a holder's tickets by owner onto a few desks that work side by side. Over a link a chunk comes at the pace of
/// its owner's line, so in one queue a slow owner's backlog would hold up everybody else.
///
/// A desk has several seats. The next begins a batch while the others await their last chunks, so no line stands idle.
final class TicketDesks: Sendable {
    private struct State {
        /// Tickets at each desk that it has not begun yet.
        var waiting: [[Delivery]]
        /// Whose tickets are in the current batch of each seat.
        var current: [Set<NodeID?>]
        /// By desk: the seat whose batch goes first, and whether more tickets were left waiting.
        var leader: [Int: (seat: Int, hasFollowers: Bool)] = [:]
        var changed = Promise<Void>()
    }

    /// No ticket that is worth keeping is larger than some tens of kilobytes.
    private static let bytesMax = 4 << 20

    private static let seatsPerDesk = 4

    private let count: Int
    private let state: Mutex<State>

    init(count: Int) {
        self.count = count
        let seats = count * Self.seatsPerDesk
        state = Mutex(State(waiting: Array(repeating: [], count: count), current: Array(repeating: [], count: seats)))
    }

    /// By desk.
    var seats: [Range<Int>] { (0..<count).map { $0 * Self.seatsPerDesk..<($0 + 1) * Self.seatsPerDesk } }

    var waiting: [Delivery] { state.withLock { Array($0.waiting.joined()) } }

    var isBusy: Bool { state.withLock { $0.waiting.contains { !$0.isEmpty } || $0.current.contains { !$0.isEmpty } } }

    /// An owner stays at its desk while it has tickets there; otherwise it goes to the one with the least to do.
    func add(_ deliveries: [Delivery]) {
        change { state in
            for delivery in deliveries {
                let desks = 0..<count
                let current = state.current
                func owners(_ desk: Int) -> Set<NodeID?> {
                    Set(current[(desk * Self.seatsPerDesk)...].prefix(Self.seatsPerDesk).joined())
                }
                let known = desks.first { desk in
                    owners(desk).contains(delivery.sender)
                        || state.waiting[desk].contains { $0.sender == delivery.sender }
                }
                func load(_ desk: Int) -> Int { state.waiting[desk].count + owners(desk).count }
                state.waiting[known ?? desks.min { load($0) < load($1) } ?? 0].append(delivery)
            }
        }
    }

    /// The next batch of a seat, which is done with its last one. Waits for at least one ticket; none when cancelled.
    func take(at seat: Int, limit: Int) async -> [Delivery] {
        let desk = seat / Self.seatsPerDesk
        return await wait { state in
            state.current[seat] = []
            guard (state.leader[desk]?.seat ?? seat) == seat else { return nil }
            let batch = Array(state.waiting[desk].prefix(limit))
            state.waiting[desk].removeFirst(batch.count)
            state.current[seat] = Set(batch.map(\.sender))
            state.leader[desk] = batch.isEmpty ? nil : (seat, !state.waiting[desk].isEmpty)
            return batch.isEmpty ? nil : batch
        } ?? []
    }

    /// The seat has asked for its last chunk. Without a backlog it keeps the desk, so that tickets can gather.
    func makeWay(at seat: Int) {
        let desk = seat / Self.seatsPerDesk
        change { state in
            guard let leader = state.leader[desk], leader.seat == seat, leader.hasFollowers else { return }
            state.leader[desk] = nil
        }
    }

    /// Returns when more tickets fit in memory, or the task is cancelled.
    func waitForRoom() async {
        await wait { $0.waiting.joined().reduce(0) { $0 + $1.payload.count } < Self.bytesMax ? () : nil }
    }

    /// Returns when some ticket waits, or the task is cancelled.
    func waitForBacklog() async {
        await wait { $0.waiting.contains { !$0.isEmpty } ? () : nil }
    }

    @discardableResult
    private func wait<Value: Sendable>(for attempt: (inout State) -> Value?) async -> Value? {
        while !Task.isCancelled {
            let (value, changed) = state.withLock { state in (attempt(&state), state.changed) }
            if let value {
                change { _ in }
                return value
            }
            try? await changed.value()
        }
        return nil
    }

    private func change(_ edit: (inout State) -> Void) {
        let changed = state.withLock { state in
            edit(&state)
            defer { state.changed = Promise() }
            return state.changed
        }
        changed.fulfil(.success(()))
    }
}
