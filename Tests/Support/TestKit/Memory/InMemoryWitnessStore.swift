package import QuloudCore
import QuloudCrypto
import Synchronization

/// What a witness saw, forgotten with the process.
package final class InMemoryWitnessStore: WitnessStore {
    private struct State {
        var name: Bytes32?
        var logs: [HeadKey: (log: WitnessedLog, member: [UInt8])] = [:]
    }
    private let state = Mutex(State())

    package init() {}

    /// Loses everything, as with its disk.
    package func forget() { state.withLock { $0 = State() } }

    package func witnessName(drawing drawn: Bytes32) async throws(ChunkIndexError) -> Bytes32 {
        state.withLock { state in
            let name = state.name ?? drawn
            state.name = name
            return name
        }
    }

    package func witnessed(_ owner: HeadKey) async throws(ChunkIndexError) -> WitnessedLog? {
        state.withLock { $0.logs[owner]?.log }
    }

    package func keep(
        _ log: WitnessedLog, of owner: HeadKey, for member: [UInt8], replacing old: WitnessedLog?
    ) async throws(ChunkIndexError) -> Bool {
        state.withLock { state in
            guard state.logs[owner]?.log == old else { return false }
            let isFull = state.logs.values.count { $0.member == member } >= Limits.logsPerMemberMax
            guard old != nil || !isFull else { return false }
            state.logs[owner] = (log, state.logs[owner]?.member ?? member)
            return true
        }
    }
}
