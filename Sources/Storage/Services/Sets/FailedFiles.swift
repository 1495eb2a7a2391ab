import QuloudCore
import QuloudRuntime
import Synchronization

/// The files that the last backup of each set could not save. Nobody watches a scheduled backup, so they are kept.
package final class FailedFiles: Sendable {
    package typealias State = [String: FailedFilesReport]

    private let state: Mutex<State>
    private let file: StateFile<State>?

    /// - Parameter directory: nil keeps nothing.
    package init(in directory: StateDirectory? = nil) {
        file = directory.map {
            StateFile(json: "failed-files.json", in: $0, remedy: "the next backup lists the files that fail again")
        }
        state = Mutex(file?.readOrDiscard() ?? [:])
    }

    subscript(set: String) -> FailedFilesReport? { state.withLock { $0[set] } }

    func record(_ report: FailedFilesReport, of set: String) throws {
        let value = report.files.isEmpty ? nil : report
        try state.withLock { state in
            guard state[set] != value else { return }
            state[set] = value
            try file?.write(state.isEmpty ? nil : state)
        }
    }
}

/// What went wrong with single files in one backup.
package struct FailedFilesReport: Codable, Sendable, Equatable {
    package struct File: Codable, Sendable, Equatable {
        package var path: String
        package var reason: String
    }
    static let listedMax = 200

    package var files: [File] = []
    /// How many more there were.
    package var unlisted = 0

    mutating func add(_ event: OperationEvent) {
        guard case .note(let note) = event, note.event == .fileUnread else { return }
        guard files.count < Self.listedMax else { return unlisted += 1 }
        files.append(File(path: note.subject, reason: note.text))
    }
}
