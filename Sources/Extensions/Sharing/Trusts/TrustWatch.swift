import QuloudCore
import Synchronization

/// What this process knows of the trustees of its vaults.
final class TrustWatch: Sendable {
    private struct State {
        var rounds: [String: TrustRound] = [:]
        /// What readers find, by the epoch that leads to it.
        var listed: [EpochID: String] = [:]
        var omitted: [String: Int] = [:]
        var told: [String: Set<NodeID>] = [:]
        var requests: [EntitlementID: Timestamp] = [:]
        var confirmations: [String: TrusteeConfirmation] = [:]
        var save: @Sendable ([String: TrusteeConfirmation]) -> Void = { _ in }
    }
    private let state = Mutex(State())
    private let turn = AsyncLock()

    /// One round after the other.
    func taking<Value>(_ work: () async throws -> Value) async throws -> Value {
        try await turn.lock()
        defer { turn.unlock() }
        return try await work()
    }

    /// Who came for keys, as was heard last.
    var requests: [TrustRound.Request] {
        state.withLock { $0.rounds.sorted { $0.key < $1.key }.flatMap(\.value.requests) }
    }

    /// Trustees that did not answer in their last round.
    var silent: Set<NodeID> { state.withLock { Set($0.rounds.values.flatMap(\.silent)) } }

    func note(_ round: TrustRound?, of vault: String) {
        state.withLock { state in
            var round = round
            if let previous = state.rounds[vault] { round?.remember(previous) }
            state.rounds[vault] = round
        }
    }

    func resume(
        _ confirmations: [String: TrusteeConfirmation],
        saving save: @escaping @Sendable ([String: TrusteeConfirmation]) -> Void
    ) {
        state.withLock { ($0.confirmations, $0.save) = (confirmations, save) }
    }

    func confirmation(of vault: String) -> TrusteeConfirmation? { state.withLock { $0.confirmations[vault] } }

    /// Call it within `taking`, which keeps the saves in order.
    func confirm(_ confirmation: TrusteeConfirmation?, of vault: String) {
        guard self.confirmation(of: vault) != confirmation else { return }
        let changed = state.withLock { state in
            state.confirmations[vault] = confirmation
            return state
        }
        changed.save(changed.confirmations)
    }

    func listed(_ record: TrustRecord) -> String? { state.withLock { $0.listed[record.epoch] } }
    func note(listed: String, _ record: TrustRecord) { state.withLock { $0.listed[record.epoch] = listed } }

    /// Sets and folders that the vault's list has no room for.
    func omitted(of vault: String) -> Int { state.withLock { $0.omitted[vault] ?? 0 } }

    func note(omitted: Int, of vault: String) { state.withLock { $0.omitted[vault] = omitted } }

    /// Former trustees that have nothing any more.
    func told(_ vault: String) -> Set<NodeID> { state.withLock { $0.told[vault, default: []] } }
    func note(told nodes: Set<NodeID>, _ vault: String) {
        state.withLock { $0.told[vault, default: []].formUnion(nodes) }
    }

    /// They have parts again.
    func note(holding nodes: Set<NodeID>, _ vault: String) {
        state.withLock { $0.told[vault, default: []].subtract(nodes) }
    }

    /// True once for each time that somebody asks.
    func isNews(_ request: TrustRound.Request) -> Bool {
        state.withLock { $0.requests.updateValue(request.askedAt, forKey: request.entitlement.id) != request.askedAt }
    }
}

protocol TrustWatcher {
    var trusts: TrustWatch { get }
}
