import Glibc
import QuloudCore
import QuloudSystem

/// The snapshots of an owner of Quloud's first release, read by that release's own program from its own holders.
package struct FirstReleaseRepository: ForeignRepository {
    package let program = "quloud-0.1"
    package let recordsParents = true
    private var old: ForeignProgram
    private let configuration: String
    private let workspace: Workspace
    private static let copy = "old-node"

    /// - Parameters:
    ///   - access: its location is the old configuration file.
    ///   - data: the data directory that the file names.
    package init(_ access: RepositoryAccess, data: String, in workspace: Workspace) async throws {
        let advice = "specify the Quloud 0.1 program with --program; `scripts/build-release 0.1` builds it"
        old = try ForeignProgram("quloud-0.1", at: access.program, environment: access.environment, advice: advice)
        (configuration, self.workspace) = (access.location ?? "", workspace)
        let version = String(decoding: try await run("version"), as: UTF8.self)
        // The second release prints the same version, but has more commands.
        guard version.contains("0.1.0"), (try? await run("help", "prune")) == nil else {
            throw Failure(.usage, "\(access.program ?? old.name) is not Quloud 0.1", hint: advice)
        }
        guard FileAccess.exists(data + "/owner.key") else {
            throw Failure(
                .notFound, "no owner found in \(data)",
                hint:
                    "specify the configuration of a node that made backups; if that machine was lost, first run "
                    + "`recover` with the old program"
            )
        }
        // Even a listing writes to the data directory. A node that runs does that anyway, and has the lock.
        guard !Self.isRunning(in: data) else { return }
        let copy = try workspace.make(Self.copy)
        chmod(copy, 0o700)
        let kept = [
            "node.key", "owner.key", "catalog.sqlite", "catalog.sqlite-wal", "catalog.closed", "broker/broker.port",
        ]
        let (exit, output) = try await CapturedRun.run(
            "/bin/sh",
            ["-c", #"cd "$1" && shift && exec cp --parents -t "$0" "$@""#, copy, data]
                + kept.filter { FileAccess.exists("\(data)/\($0)") })
        guard exit == .code(0) else {
            throw Failure(.failed, "cannot copy the old catalog: \(output)", hint: "check --scratch")
        }
        old.environment["QULOUD_NODE_DATA_DIR"] = copy
    }

    private static func isRunning(in data: String) -> Bool {
        guard let lock = try? FileDescriptor.open(Array((data + "/lock").utf8), O_RDONLY) else { return false }
        return (try? lock.lock()) == nil
    }

    package func snapshots() async throws -> [ForeignSnapshot] {
        struct Listed: Decodable {
            let id, label, host: String
            let createdAt, bytes: Int64
            let roots: [String]
        }
        return try JSONObjects.all(try await run("snapshots", "--json"), as: Listed.self).map { one in
            var snapshot = ForeignSnapshot(
                id: one.id, name: one.id, createdAt: Timestamp(milliseconds: one.createdAt), host: one.host)
            (snapshot.label, snapshot.bytes) = (one.label, one.bytes)
            snapshot.paths = one.roots.map { .normalised(Array($0.utf8)) }
            return snapshot
        }
    }

    package func contents(of snapshot: ForeignSnapshot) -> ForeignContents {
        var contents = ForeignContents(paths: snapshot.paths)
        (contents.bytes, contents.canBeMounted) = (snapshot.bytes ?? 0, false)
        return contents
    }

    package func mount(_ snapshot: ForeignSnapshot) -> Result<SystemPath, Failure> {
        .failure(Failure(.failed, "Quloud 0.1 cannot mount snapshots"))
    }

    package func extract(_ snapshot: ForeignSnapshot) async throws -> SystemPath {
        let folder = try workspace.make("files")
        try await run("restore", snapshot.name, "--to", folder)
        return Array(folder.utf8)
    }

    package func scratchSpace() throws -> (folder: SystemPath, bytes: Int64) { try workspace.space() }
    package func release() async throws { try await workspace.clear(keeping: [Self.copy]) }

    @discardableResult
    private func run(_ arguments: String...) async throws -> [UInt8] {
        do { return try await old.run(arguments + ["--config", configuration], in: workspace) } catch let failed
            as ForeignProgram.Failed
        {
            let hint = "keep the old broker and holders running until the migration is done"
            // It has the same exit statuses. Without its broker, no other snapshot could be read either.
            let kind: Failure.Kind =
                failed.exit == .code(Failure.Kind.fabricUnreachable.rawValue) ? .fabricUnreachable : .failed
            throw Failure(kind, "Quloud 0.1 failed: \(failed.complaint)", hint: hint)
        }
    }
}
