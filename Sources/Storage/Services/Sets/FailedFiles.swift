import QuloudCore
import Synchronization

/// The files that the last backup of each set could not save. Nobody watches a scheduled backup, so they are kept.
package final class FailedFiles: Sendable {
    package typealias State = [String: FailedFilesReport]

    private let state: Mutex<State>
    private let save: @Sendable (State) throws -> Void

    /// - Parameter save: makes the state durable.
    package init(_ state: State = [:], save: @escaping @Sendable (State) throws -> Void = { _ in }) {
        self.state = Mutex(state)
        self.save = save
    }

    subscript(set: String) -> FailedFilesReport? { state.withLock { $0[set] } }

    func record(_ report: FailedFilesReport, of set: String) throws {
        let value = report.files.isEmpty ? nil : report
        try state.withLock { state in
            guard state[set] != value else { return }
            state[set] = value
            try save(state)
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

/// The files that the last backup of a set could not save, with the reasons.
package struct FailedFilesRequest: Operation {
    package static let name = "failed-files"
    package static let fabricNeed = FabricNeed.never

    package var set: String

    package init(set: String) { self.set = set }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FailedFilesReport {
        let sets = try node.owner().sets
        return sets.failedFiles[try sets.named(set).name] ?? FailedFilesReport()
    }
}
