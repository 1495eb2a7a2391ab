import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Why a database did not come back.
package enum DatabaseReturnError: Error, Sendable, Equatable {
    /// Some of its chunks could not be had, or it could not be written: notes said why.
    case incomplete
    /// Its SHA-256 is not that of the copy that was saved.
    case isAnother
    /// SQLite does not take it for sound.
    case unsound(String)
}

/// Brings a database of a snapshot into a folder beside its place, and finds out there whether it is what was saved.
package struct DatabaseReturn: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let observer: Observer

    /// - Parameter isDrill: everything comes from holders, whatever this machine has.
    package init(
        _ context: OwnerContext, tree: any SourceTree, isDrill: Bool = false, observer: @escaping Observer
    ) {
        var settings = context.settings
        if isDrill { settings.usesKeptChunks = false }
        (self.context, self.tree, self.observer) = (context.with(settings), tree, observer)
    }

    /// - Throws: `DatabaseReturnError`, `RestoreStopped`.
    package func run(_ database: SavedDatabase, of snapshot: Snapshot, into scratch: any RestoreScratch) async throws {
        let done = try await Restore(context, target: scratch.tree, observer: observer)
            .run(snapshot, select: [database.path])
        guard done.problems == 0 else { throw DatabaseReturnError.incomplete }
        let place = scratch.place(of: database.path)
        guard try await digest(of: place) == database.digest else { throw DatabaseReturnError.isAnother }
        do throws(DatabaseCopyError) {
            try await context.databases?.check(place)
        } catch {
            try Task.checkCancellation()
            guard let warning = error.checkWarning else { throw DatabaseReturnError.unsound("\(error)") }
            observer(
                .note(Note(.fileUnrestored, subject: PathText.text(SystemPath().appending(database.path)), warning)))
        }
    }

    private func digest(of path: SystemPath) async throws -> Bytes32 {
        let file = try await tree.open(path)
        var hasher = SHA256Hasher()
        var offset: Int64 = 0
        while true {
            let bytes = try await file.read(at: offset, count: 2 << 20)
            guard !bytes.isEmpty else { return hasher.finalize() }
            hasher.update(bytes)
            offset += Int64(bytes.count)
        }
    }
}

extension DatabaseReturnError: ExplainedError {
    package var failure: Failure {
        let earlier = "try an earlier version; `quloud database versions` lists them"
        return switch self {
        case .incomplete:
            Failure(
                .loss, "the database could not be restored completely",
                hint:
                    "see the warnings for the cause; \(Wording.connectAll), then run `quloud audit` and `quloud repair`"
            )
        case .isAnother: Failure(.loss, "the restored database does not match the SHA-256 of the backup", hint: earlier)
        case .unsound(let reason): Failure(.loss, reason, hint: earlier)
        }
    }
}
