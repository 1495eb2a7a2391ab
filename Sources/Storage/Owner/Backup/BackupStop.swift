import QuloudCore

/// Lets the running backups make a checkpoint before their node stops.
package final class BackupStop: Sendable {
    private struct State: Sendable {
        var isAsked = false
        var lastID = 0
        /// The backups that a stop waits for.
        var open: Set<Int> = []
    }

    /// How long a backup has to upload all that it has read. After that, it keeps only what has arrived.
    static let uploadPatience = Duration.seconds(6)
    /// The service manager allows 60 s, of which event logs may take 15.
    private static let patience = Duration.seconds(25)

    private let state = Latest(State())

    package init() {}

    package var isAsked: Bool { state.value.isAsked }

    /// Returns false if a backup is still at its checkpoint when the time is up.
    package func ask(_ time: any TimeSource) async -> Bool {
        state.update { $0.isAsked = true }
        _ = try? await time.limit(Self.patience) { try await self.state.wait { $0.open.isEmpty } }
        return state.value.open.isEmpty
    }

    func untilAsked() async throws { try await state.wait(until: \.isAsked) }

    /// A stop waits until the result has been called.
    func hold() -> @Sendable () -> Void {
        var id = 0
        state.update { state in
            state.lastID += 1
            id = state.lastID
            state.open.insert(id)
        }
        return { [state, id] in state.update { $0.open.remove(id) } }
    }
}

/// A backup has ended early, because its node stops.
package struct BackupStopped: Error {}
