import Glibc
import QuloudCore
import QuloudSystem

/// A Borg 1.2 or 1.4 repository, read with `--bypass-lock`: a lock would be a write.
package struct BorgRepository: ForeignRepository {
    package let program = "borg"
    package let recordsParents = false
    private var borg: ForeignProgram
    private let workspace: Workspace
    private let isShared: Bool
    /// Absolute; nil for a repository on another machine.
    private let folder: String?
    private static let variables = "BORG_PASSPHRASE or BORG_PASSCOMMAND"

    package init(_ access: RepositoryAccess, in workspace: Workspace) async throws {
        borg = try ForeignProgram(
            "borg", at: access.program, environment: access.environment,
            advice: "install it with `apt install borgbackup`")
        (self.workspace, isShared) = (workspace, access.isShared)
        let location = access.location ?? borg.environment["BORG_REPO"] ?? ""
        folder = Self.resolved(location.hasPrefix("file://") ? String(location.dropFirst(7)) : location)
        // Borg prints times in the local zone, and does not say which that is.
        borg.environment["TZ"] = "UTC"
        // It extracts in another folder, where a relative path would mean something else.
        borg.environment["BORG_REPO"] = folder != nil && !location.hasPrefix("/") ? folder : location
        Self.anchor(&borg.environment, at: Self.resolved(".") ?? "/")
        // It can send Borg's errors to a file, where they are missed, or into the output.
        borg.environment["BORG_LOGGING_CONF"] = nil
        try await findPassphrase(access)
    }

    private static func resolved(_ path: String) -> String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    /// Keeps the meaning of relative paths in Borg's variables, wherever it runs.
    private static func anchor(_ environment: inout [String: String], at directory: String) {
        let paths = [
            "BORG_BASE_DIR", "BORG_CACHE_DIR", "BORG_CONFIG_DIR", "BORG_SECURITY_DIR", "BORG_KEYS_DIR", "BORG_KEY_FILE",
            "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "TMPDIR",
        ]
        for name in paths {
            guard let path = environment[name], !path.isEmpty, !path.hasPrefix("/") else { continue }
            environment[name] = "\(directory)/\(path)"
        }
        // Borg splits these into words as a shell does.
        let quoted = "'" + directory.replacing("'", with: #"'\''"#) + "'"
        for name in ["BORG_PASSCOMMAND", "BORG_RSH"] {
            guard let command = environment[name], !command.isEmpty else { continue }
            environment[name] = #"/bin/sh -c 'cd "$0" && exec "$@"' "# + "\(quoted) \(command)"
        }
    }

    private mutating func findPassphrase(_ access: RepositoryAccess) async throws {
        // A descriptor can be read only once, and Borg runs many times.
        let descriptor = borg.environment.removeValue(forKey: "BORG_PASSPHRASE_FD").flatMap { Int32($0) }
        // As in Borg, these two come before it.
        guard borg.environment["BORG_PASSPHRASE"] == nil, borg.environment["BORG_PASSCOMMAND"] == nil else { return }
        if let number = descriptor {
            let bytes = try await workspace.pool.run { try FileDescriptor(dup(number)).readToEnd(sizeMax: 4096) }
            let text = String(decoding: bytes, as: UTF8.self)
            borg.environment["BORG_PASSPHRASE"] = text.hasSuffix("\n") ? String(text.dropLast()) : text
            return
        }
        // The repository may have none.
        borg.environment["BORG_PASSPHRASE"] = ""
        do { try await run("list", "--last", "1") } catch RepositoryError.wrongPassword {
            guard let typed = try await access.askPassword() else {
                throw RepositoryError.noPassword(variables: Self.variables)
            }
            borg.environment["BORG_PASSPHRASE"] = typed
        }
    }

    package func snapshots() async throws -> [ForeignSnapshot] {
        struct List: Decodable { let archives: [Archive] }
        struct Archive: Decodable { let id, name, start, hostname, comment: String }
        if let folder, isLocked(folder) { throw RepositoryError.locked(remedy: "borg break-lock") }
        let output = try await run("list", "--json", "--consider-checkpoints", "--format", "{hostname}{comment}")
        return try JSONObjects.all(output, as: List.self).flatMap(\.archives).map { archive in
            let time = try (try? Timestamp(foreign: archive.start)) ?? Timestamp(foreign: archive.start + "Z")
            var snapshot = ForeignSnapshot(id: archive.id, name: archive.name, createdAt: time, host: archive.hostname)
            snapshot.label = archive.comment.isEmpty ? archive.name : "\(archive.name): \(archive.comment)"
            snapshot.isPartial = archive.name.contains(".checkpoint")
            return snapshot
        }
    }

    /// A reader also takes this lock, but only for a moment.
    private func isLocked(_ folder: String) -> Bool {
        (0..<10).allSatisfy { attempt in
            if attempt > 0 { usleep(20_000) }
            return FileAccess.exists(folder + "/lock.exclusive")
        }
    }

    package func contents(of snapshot: ForeignSnapshot) async throws -> ForeignContents {
        struct Item: Decodable {
            let path, type: String
            let uid: UInt32
            let size: Int64
        }
        let user = geteuid()
        let start = (objects: JSONObjects(depth: 1), contents: ForeignContents(paths: []))
        var contents = try await explaining {
            let arguments = ["list", "--bypass-lock", "--json-lines", "--format", "{size}", Self.archive(snapshot)]
            return try await borg.run(arguments, in: workspace, into: start) { state, bytes in
                for item in try state.objects.take(bytes, as: Item.self) {
                    // An archive has what was named, each followed by what is in it, and none of the folders above.
                    let path = SystemPath.normalised(Array("/\(item.path)".utf8))
                    if state.contents.paths.last.map(path.isAt(orBelow:)) != true { state.contents.paths.append(path) }
                    state.contents.entries += 1
                    if item.type == "-" { state.contents.bytes &+= item.size }
                    if user != 0, item.uid != user { state.contents.hasOtherOwners = true }
                }
            }.contents
        }
        switch try await hasACLs(snapshot) {
        case true?: contents.hiddenByMount = ["ACLs"]
        case nil: contents.hiddenByMount = ["ACLs, if it has any"]
        case false?: break
        }
        return contents
    }

    /// nil if there is no way to know. Only `borg debug dump-archive` shows ACLs, and it insists on a lock, so it is given
    /// a folder of links to the repository's files, and writes its lock there.
    private func hasACLs(_ snapshot: ForeignSnapshot) async throws -> Bool? {
        guard let folder else { return nil }
        var reader = borg
        let view = try workspace.make("repository")
        for name in try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names() {
            let name = String(decoding: name, as: UTF8.self)
            if !name.hasPrefix("lock.") { symlink("\(folder)/\(name)", "\(view)/\(name)") }
        }
        // Borg records a repository's location in both folders, and must not take the view for its new one.
        reader.environment.merge([
            "BORG_REPO": view, "BORG_CACHE_DIR": workspace.path + "/cache",
            "BORG_SECURITY_DIR": workspace.path + "/security",
            "BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK": "yes",
        ]) { $1 }
        let (arguments, key) = (
            ["debug", "dump-archive", Self.archive(snapshot), "/dev/stdout"], Array(" \"acl_".utf8)
        )
        let found = try? await reader.run(arguments, in: workspace, into: (tail: [UInt8](), isFound: false)) {
            state, bytes in
            let text = state.tail + bytes
            state = (Array(text.suffix(key.count)), state.isFound || text.contains(key))
        }
        try await release()
        return found?.isFound
    }

    package func mount(_ snapshot: ForeignSnapshot) async throws -> Result<SystemPath, Failure> {
        let options = "ignore_permissions" + (isShared ? ",allow_other" : "")
        let arguments = [
            "mount", "--bypass-lock", "--foreground", "--numeric-ids", "-o", options, Self.archive(snapshot),
        ]
        return try await workspace.mount(borg, arguments).map { Array($0.utf8) }
    }

    package func extract(_ snapshot: ForeignSnapshot) async throws -> SystemPath {
        let folder = try workspace.make("files")
        // Flags such as "immutable" are not backed up, and would keep the files from being removed.
        let arguments = ["extract", "--bypass-lock", "--numeric-ids", "--sparse", "--noflags", Self.archive(snapshot)]
        try await explaining { _ = try await borg.run(arguments, in: workspace, directory: folder) }
        return Array(folder.utf8)
    }

    package func scratchSpace() throws -> (folder: SystemPath, bytes: Int64) { try workspace.space() }
    package func release() async throws { try await workspace.clear(keeping: []) }

    /// Borg expands placeholders such as {now} in a name.
    private static func archive(_ snapshot: ForeignSnapshot) -> String {
        "::" + snapshot.name.replacing("{", with: "{{").replacing("}", with: "}}")
    }

    @discardableResult
    private func run(_ command: String, _ arguments: String...) async throws -> [UInt8] {
        try await explaining { try await borg.run([command, "--bypass-lock"] + arguments, in: workspace) }
    }

    private func explaining<Value>(_ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch let failed as ForeignProgram.Failed {
            if failed.mentions("is incorrect") { throw RepositoryError.wrongPassword(variables: Self.variables) }
            if failed.mentions("previously unknown", "previously located") {
                throw Failure(
                    .failed, "Borg wants you to confirm that this is the right repository: \(failed.complaint)",
                    hint: "run `borg list` on it once as the same user, and answer the prompt")
            }
            if failed.mentions("does not exist", "not a valid repository", "invalid location") {
                throw RepositoryError.missing(failed.complaint)
            }
            if failed.mentions(
                "integrity", "checksum", "inconsistency", "not found in repository", "damaged", "no manifest")
            {
                throw RepositoryError.damaged(failed.complaint, remedy: "borg check")
            }
            throw RepositoryError.other(
                program: program, failed.complaint.isEmpty ? "it " + failed.exit.summary : failed.complaint)
        }
    }
}
