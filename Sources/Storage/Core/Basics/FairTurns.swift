import Synchronization

/// Gives turns to many who want them, one to each in a round, and half of them at most to the same: whoever asks a lot waits behind its own
/// questions, and not others behind them.
package final class FairTurns<Member: Hashable & Sendable>: Sendable {
    private typealias Turn = Promise<Void>
    private struct State {
        var taken: [Member: Int] = [:]
        /// Who waits, the next first.
        var round: [Member] = []
        var waiting: [Member: [Turn]] = [:]
    }
    private let state = Mutex(State())
    private let width: Int
    private let waitingMax: Int

    /// - Parameters:
    ///   - width: turns at the same time.
    ///   - waitingMax: how many of one member may wait.
    package init(width: Int, waitingMax: Int) { (self.width, self.waitingMax) = (width, waitingMax) }

    /// Waits for a turn, to be given back with `leave`. False: there is none, since too many of this member wait, or the task was cancelled.
    package func enter(_ member: Member) async -> Bool {
        let turn = Turn()
        let (isWaiting, admitted) = state.withLock { state -> (Bool, [Turn]) in
            guard state.waiting[member, default: []].count < waitingMax else { return (false, []) }
            if state.waiting[member] == nil { state.round.append(member) }
            state.waiting[member, default: []].append(turn)
            return (true, admit(&state))
        }
        for turn in admitted { turn.fulfil(.success(())) }
        guard isWaiting else { return false }
        do {
            try await turn.value()
            return true
        } catch {
            // The turn may have come at the same moment.
            if !withdraw(turn, of: member) { leave(member) }
            return false
        }
    }

    package func leave(_ member: Member) {
        let admitted = state.withLock { state in
            let left = state.taken[member, default: 1] - 1
            state.taken[member] = left > 0 ? left : nil
            return admit(&state)
        }
        for turn in admitted { turn.fulfil(.success(())) }
    }

    /// Those whose turn it is now.
    private func admit(_ state: inout State) -> [Turn] {
        var admitted: [Turn] = []
        let share = max(1, width / 2)
        while state.taken.values.reduce(0, +) < width,
            let index = state.round.firstIndex(where: { state.taken[$0, default: 0] < share })
        {
            let member = state.round.remove(at: index)
            guard var turns = state.waiting.removeValue(forKey: member) else { continue }
            admitted.append(turns.removeFirst())
            state.taken[member, default: 0] += 1
            guard !turns.isEmpty else { continue }
            state.waiting[member] = turns
            state.round.append(member)
        }
        return admitted
    }

    /// False when it waits no more.
    private func withdraw(_ turn: Turn, of member: Member) -> Bool {
        state.withLock { state in
            guard let index = state.waiting[member]?.firstIndex(where: { $0 === turn }) else { return false }
            state.waiting[member]?.remove(at: index)
            if state.waiting[member]?.isEmpty == true {
                state.waiting[member] = nil
                state.round.removeAll { $0 == member }
            }
            return true
        }
    }
}
