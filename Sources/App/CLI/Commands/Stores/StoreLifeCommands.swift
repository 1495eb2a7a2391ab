import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud stores room NAME CHOICE`
struct MakeRoomCommand: Command {
    var name: String
    var kind: RoomChoice.Kind
    var backup: String?

    /// Without a choice, the command that lists them.
    static func parse(_ name: String, _ arguments: inout Arguments) throws(UsageError) -> any Command {
        guard let word = try arguments.nextIfAny("CHOICE") else {
            return OperationCommand(RoomRequest(name), result: { $0.text(.current) })
        }
        guard let kind = RoomChoice.Kind(rawValue: word) else {
            throw UsageError(
                "there is no choice named \(word)",
                hint: "run `quloud stores room \(Wording.argument(name))` to see the choices")
        }
        return MakeRoomCommand(name: name, kind: kind, backup: kind.isOfBackup ? try arguments.next("SET") : nil)
    }

    func run(_ session: Session) async throws {
        let report = try await session.storeChanges.makeRoom(in: name, by: kind, of: backup, upTo: nil) { _ in }
        try session.conclude(report, text: report.text, report.shortfall)
    }
}

/// `quloud stores replace`
struct ReplaceStoreCommand: Command {
    var old: String
    /// Nil cancels the replacement.
    var new: String?

    func run(_ session: Session) async throws {
        let changes = session.storeChanges
        guard let new else {
            try await changes.stopReplacing(old)
            let status = try await session.perform(StoresRequest()).first { $0.name == old }
            return try session.conclude(status, text: "store \(old) is no longer being replaced; both stores stay", nil)
        }
        let configuration = try session.existingNode().configuration
        let (stores, doubt) = (configuration.stores, configuration.doubt(aboutReplacing: old, by: new))
        // Before the edit, after which the running node may finish at once.
        if let doubt { try session.confirm(despite: doubt, hint: "name the old store first, and then the new one") }
        for warning in try await changes.beginReplacing(old, by: new) where warning != doubt {
            session.output.warning(warning)
        }
        session.output.note(
            "forgotten snapshots are not copied; `quloud undelete` works until the old store is removed")
        session.output.note("copying and checking; if you interrupt this, the running node goes on by itself")
        let status = try await changes.finishReplacing(by: new) { _ in }
        guard try !session.existingNode().configuration.stores.contains(where: { $0.name == old }) else {
            throw Failure(.partly, "the replacement was cancelled meanwhile; both stores stay")
        }
        if let mount = stores.first(where: { $0.name == old }).flatMap({ DiskMount.installed(on: $0.place) }) {
            session.output.note("\(old): \(mount.leftoverAdvice)")
        }
        let text = "store \(new) has taken the place of \(old), which was removed; its data was left as it is"
        try session.conclude(status, text: text, nil)
    }
}

/// `quloud stores remove`
struct RemoveStoreCommand: Command {
    var name: String
    var isForced: Bool

    func run(_ session: Session) async throws {
        let removal = try await session.storeChanges.remove(name, isForced: isForced)
        try session.conclude(removal.status, text: removal.text, nil)
    }
}

extension Session {
    /// Shows the progress and the notes of each operation by itself.
    private struct Runner: OperationRunner {
        let session: Session

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            try await session.perform(operation)
        }
    }

    fileprivate var storeChanges: StoreChanges {
        StoreChanges(on: Runner(session: self), paths: paths) {
            try existingNode().configuration
        } edit: {
            _ = try await edit($0)
        }
    }
}
