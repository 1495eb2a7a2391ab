import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudPresentation
import QuloudSQLite
import QuloudSystem
import Synchronization

/// Copies databases in a process of its own. SQLite's locks belong to a process and end when it closes the file, for whatever reason it had opened
/// it: the node reads it elsewhere, too.
package final class DatabaseChild: DatabaseCopier {
    /// Of this node alone.
    private let folder: String
    /// Jobs that used up their time, until when they are left alone.
    private let exhausting = Mutex<[Job: ContinuousClock.Instant]>([:])
    /// Set by `run()`. Any other program that links this code would do its own work when started as the child.
    private static let isAvailable = Atomic(false)
    /// Not by arguments, which everybody on the machine can read. Without a target the source is checked.
    private static let (source, target) = ("QULOUD_COPY_DATABASE", "QULOUD_COPY_TO")
    private static let patience: Duration = .seconds(30)

    /// A check that runs out of time must not hold up the next copy.
    private struct Job: Hashable {
        let database: SystemPath
        let isCopy: Bool
    }

    /// - Parameter folder: is made, and emptied: a crash may have left a copy.
    init(folder: String) {
        mkdir(folder, 0o700)
        // Copies are read as files of a source are, which follows no link.
        let resolved = realpath(folder, nil)
        defer { free(resolved) }
        self.folder = resolved.map { String(cString: $0) } ?? folder
        guard let files = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY),
            let names = try? files.names()
        else { return }
        for name in names where (try? files.unlink(name)) == nil { try? files.removeTree(name) }
    }

    package func copy(_ path: SystemPath) async throws(DatabaseCopyError) -> DatabaseCopy {
        let target = "\(folder)/\(Bytes32(RandomSource.bytes(32))?.hex.prefix(16) ?? "copy")"
        let place = Place(target)
        try await run(on: path, for: path, [Self.target: target])
        do throws(TreeError) {
            let file = try await FileSourceTree(width: 1).open(Array(target.utf8))
            // Two bytes of the header; 1 stands for what they cannot hold.
            let size = try await file.read(at: 16, count: 2).reduce(0) { $0 << 8 | Int($1) }
            return DatabaseCopy(file: file, pageSize: size == 1 ? 65_536 : size) {
                [self] () throws(DatabaseCopyError) in
                try await run(on: place.path, for: path, [:])
            }
        } catch {
            throw DatabaseCopyError(.failed, "\(error)")
        }
    }

    /// Where a copy is as long as somebody needs it.
    private final class Place: Sendable {
        let path: SystemPath

        init(_ path: String) { self.path = Array(path.utf8) }

        deinit {
            for ending in ["", "-wal", "-shm", "-journal"] { unlink(String(decoding: path, as: UTF8.self) + ending) }
        }
    }

    package func check(_ path: SystemPath) async throws(DatabaseCopyError) { try await run(on: path, for: path, [:]) }

    package func openScratch() throws(TreeError) -> any RestoreScratch {
        try FileRestoreScratch(for: Array("\(folder)/drill".utf8), overwrite: false)
    }

    /// - Parameter database: which it is, or is a copy of.
    private func run(
        on path: SystemPath, for database: SystemPath, _ more: [String: String]
    ) async throws(DatabaseCopyError) {
        guard Self.isAvailable.load(ordering: .relaxed) else {
            throw DatabaseCopyError(.failed, "this program cannot start the process that copies databases")
        }
        let job = Job(database: database, isCopy: more[Self.target] != nil)
        let isResting = exhausting.withLock { $0[job].map { $0 > .now } ?? false }
        guard !isResting else {
            throw DatabaseCopyError(
                .failed, "SQLite exceeded its CPU time limit on this database; the node will retry within a day")
        }
        let variables = more.merging([Self.source: Hex.encode(path)]) { $1 }.map { "\($0.key)=\($0.value)" }
        do {
            let (exit, output, _) = try await CapturedRun.run(
                OwnProgram.command.program, OwnProgram.command.arguments, environment: variables,
                timeout: .seconds(6 * 3600))
            try Task.checkCancellation()
            if exit == .signal(SIGXCPU) {
                exhausting.withLock { $0[job] = .now + .seconds(86_400) }
                throw DatabaseCopyError(.failed, "SQLite exceeded its CPU time limit on this database")
            }
            guard case .code(0) = exit else { throw Self.error(output, exit) }
        } catch let error as DatabaseCopyError {
            throw error
        } catch {
            throw DatabaseCopyError(.failed, "\(error)")
        }
    }

    /// What the child does, when this process is one: its exit status.
    package static func run() -> Int32? {
        isAvailable.store(true, ordering: .relaxed)
        let variables = Environment.all()
        guard let source = variables[source].flatMap({ Hex.decode($0) }) else { return nil }
        do throws(DatabaseCopyError) {
            DatabaseDuplicate.limitProcess(for: source)
            if let target = variables[target] {
                try DatabaseDuplicate.make(of: source, at: target, patience: patience)
            } else {
                try DatabaseDuplicate.check(source)
            }
            return 0
        } catch {
            // One line: names in the database may hold others.
            print("\(error.kind) \(SafeText.line(error.description))")
            return 1
        }
    }

    private static func error(_ output: String, _ exit: ChildProcess.Exit) -> DatabaseCopyError {
        let line = output.split(separator: "\n").last ?? ""
        for kind in DatabaseCopyError.Kind.allCases where line.hasPrefix("\(kind) ") {
            return DatabaseCopyError(kind, String(line.dropFirst("\(kind) ".count)))
        }
        return DatabaseCopyError(.failed, "the SQLite helper process \(exit.summary)")
    }
}
