import QuloudCore
import QuloudRuntime
import Synchronization

/// When each set's backup was last cancelled. It outlives the process, or a restart would start that backup again.
package final class CancelledBackups: Sendable {
    /// By set, in milliseconds since 1970.
    private let times: Mutex<[String: Int64]>
    private let file: StateFile<[String: Int64]>?

    /// - Parameter directory: nil keeps nothing.
    package init(in directory: StateDirectory? = nil, for sets: [BackupSet] = []) {
        file = directory.map { StateFile(json: "cancelled-backups.json", in: $0, remedy: "delete it") }
        let saved = file?.readOrDiscard() ?? [:]
        times = Mutex(saved.filter { name, _ in sets.contains { $0.name == name } })
    }

    subscript(set: String) -> Timestamp? { times.withLock { $0[set] }.map { Timestamp(milliseconds: $0) } }

    /// It holds even on a full disk, though then only until a restart.
    func add(_ set: String, at now: Timestamp) {
        times.withLock { times in
            times[set] = now.milliseconds
            try? file?.write(times)
        }
    }
}
