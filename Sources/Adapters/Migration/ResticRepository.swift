import Glibc
import QuloudCore
import QuloudSystem

/// A restic repository, read with `--no-lock`: a lock would be a write.
package struct ResticRepository: ForeignRepository {
    package let program = "restic"
    package let recordsParents = true
    private let restic: ForeignProgram
    private let workspace: Workspace
    private let isShared: Bool
    private let options: [String]
    private static let passwords = ["RESTIC_PASSWORD", "RESTIC_PASSWORD_FILE", "RESTIC_PASSWORD_COMMAND"]
    private static let variables = passwords.joined(separator: " or ")

    package init(_ access: RepositoryAccess, in workspace: Workspace) async throws {
        var restic = try ForeignProgram(
            "restic", at: access.program, environment: access.environment,
            advice: "install it with `apt install restic`")
        if let location = access.location {
            (restic.environment["RESTIC_REPOSITORY"], restic.environment["RESTIC_REPOSITORY_FILE"]) = (location, nil)
        }
        // Since version 0.17, this hides other hosts' snapshots. The second one mixes progress lines into the output.
        for name in ["RESTIC_HOST", "RESTIC_PROGRESS_FPS"] { restic.environment[name] = nil }
        var options = ["--no-lock"]
        if Self.passwords.allSatisfy({ restic.environment[$0, default: ""].isEmpty }) {
            // Since version 0.17, a repository may have no password.
            if (try? await restic.run(options + ["--insecure-no-password", "cat", "config"], in: workspace)) != nil {
                options.append("--insecure-no-password")
            } else if let typed = try await access.askPassword() {
                restic.environment["RESTIC_PASSWORD"] = typed
            } else {
                throw RepositoryError.noPassword(variables: Self.variables)
            }
        }
        self.options = options
        (self.restic, self.workspace, isShared) = (restic, workspace, access.isShared)
    }

    package func snapshots() async throws -> [ForeignSnapshot] {
        struct Listed: Decodable {
            let id: String
            let original: String?
            let time: String
            let hostname: String?
            let paths: [String]?
            let tags: [String]?
        }
        try await requireUnlocked()
        let listed = try JSONObjects.all(try await run("snapshots", "--json"), as: Listed.self)
        // restic skips a snapshot that it cannot load, and still exits with 0.
        let complaint = restic.complaint(in: workspace)
        if complaint.contains("could not load snapshot") || complaint.contains("failed to load snapshot") {
            throw RepositoryError.damaged(complaint, remedy: "restic check")
        }
        // `restic tag` and `restic rewrite` give a snapshot a new id, and record the first.
        let ids = Dictionary(grouping: listed) { $0.original ?? $0.id }
        return try listed.map { one in
            let stable = one.original ?? one.id
            var snapshot = ForeignSnapshot(
                id: ids[stable]?.count == 1 ? stable : one.id, name: one.id,
                createdAt: try Timestamp(foreign: one.time),
                host: one.hostname ?? "")
            (snapshot.tags, snapshot.paths) = (one.tags ?? [], (one.paths ?? []).map { .normalised(Array($0.utf8)) })
            return snapshot
        }
    }

    /// An exclusive lock means a prune, which may delete what is being read.
    private func requireUnlocked() async throws {
        struct Lock: Decodable { let exclusive: Bool }
        for id in String(decoding: try await run("list", "locks", "--quiet"), as: UTF8.self).split(separator: "\n") {
            // It may be gone by now.
            guard let text = try? await run("cat", "lock", String(id)) else { continue }
            if try JSONObjects.all(text, as: Lock.self).contains(where: \.exclusive) {
                throw RepositoryError.locked(remedy: "restic unlock")
            }
        }
    }

    /// `find` is the only listing that has link counts.
    package func contents(of snapshot: ForeignSnapshot) async throws -> ForeignContents {
        struct Node: Decodable {
            let type: String
            let mode: UInt32?
            let uid: UInt32?
            let size: Int64?
            let links: Int?
            let mtime: String?
        }
        // Of Go's FileMode.
        let (sticky, user): (UInt32, UInt32) = (1 << 20, geteuid())
        let arguments = options + ["find", "--json", "--snapshot", snapshot.name, "*"]
        let start = (objects: JSONObjects(depth: 2), contents: ForeignContents(paths: snapshot.paths))
        let contents = try await explaining {
            try await restic.run(arguments, in: workspace, into: start) { state, bytes in
                for node in try state.objects.take(bytes, as: Node.self) {
                    state.contents.entries += 1
                    if node.type == "file" { state.contents.bytes &+= node.size ?? 0 }
                    if node.type == "file", node.links ?? 1 > 1 { state.contents.hiddenByMount.insert("hard links") }
                    if node.type.hasSuffix("dev") { state.contents.hiddenByMount.insert("device numbers") }
                    if (node.mode ?? 0) & sticky != 0 { state.contents.hiddenByMount.insert("sticky bits") }
                    let year = node.mtime.flatMap { Int($0.prefix(4)) } ?? 1970
                    if year < 1970 { state.contents.hiddenByMount.insert("times before 1970") }
                    if year > 2261 { state.contents.misread.insert("times after 2261") }
                    if user != 0, node.type != "dir", node.uid ?? 0 != user { state.contents.hasOtherOwners = true }
                }
            }.contents
        }
        guard contents.entries > 0 else {
            throw RepositoryError.damaged(
                "restic lists no files. " + restic.complaint(in: workspace), remedy: "restic check")
        }
        return contents
    }

    package func mount(_ snapshot: ForeignSnapshot) async throws -> Result<SystemPath, Failure> {
        let sharing = isShared ? ["--allow-other", "--no-default-permissions"] : []
        return try await workspace.mount(restic, options + ["mount"] + sharing).map {
            Array("\($0)/ids/\(snapshot.name.prefix(8))".utf8)
        }
    }

    package func extract(_ snapshot: ForeignSnapshot) async throws -> SystemPath {
        let folder = try workspace.make("files")
        try await run("restore", "--quiet", snapshot.name, "--target", folder)
        return Array(folder.utf8)
    }

    package func scratchSpace() throws -> (folder: SystemPath, bytes: Int64) { try workspace.space() }
    package func release() async throws { try await workspace.clear(keeping: []) }

    @discardableResult
    private func run(_ arguments: String...) async throws -> [UInt8] {
        try await explaining { try await restic.run(options + arguments, in: workspace) }
    }

    /// Before version 0.17, restic exits with 1 whatever went wrong.
    private func explaining<Value>(_ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch let failed as ForeignProgram.Failed {
            if failed.mentions("wrong password") { throw RepositoryError.wrongPassword(variables: Self.variables) }
            if failed.mentions("resolving password failed") {
                throw RepositoryError.unreadablePassword(failed.complaint, variables: Self.variables)
            }
            if failed.exit == .code(10) || failed.mentions("is there a repository", "specify repository") {
                throw RepositoryError.missing(failed.complaint)
            }
            if failed.mentions(
                "verification failed", "invalid data", "not found in", "damaged", "hash does not match", "/data/",
                "<data/")
            {
                throw RepositoryError.damaged(failed.complaint, remedy: "restic check --read-data")
            }
            throw RepositoryError.other(
                program: program, failed.complaint.isEmpty ? "it " + failed.exit.summary : failed.complaint)
        }
    }
}
