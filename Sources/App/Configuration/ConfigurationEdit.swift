import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem

/// Changes to a configuration file that leave the rest of it as it is. Nothing is written before `save`.
package struct ConfigurationEdit: Sendable {
    private let file: String
    private let original: [UInt8]
    private var editor: TOMLEditor
    /// Two commands that edit at once would otherwise lose one of the changes.
    private let lock: FileDescriptor?

    /// Blocks while another command edits the file.
    package init(_ file: String) throws {
        self.file = file
        lock = try Self.lock(file)
        original = try BoundedFile.read(file, sizeMax: ConfigurationLoader.sizeMax)
        editor = TOMLEditor(original)
    }

    /// nil if the file cannot be opened, which reading it explains, or if its file system has no locks.
    private static func lock(_ file: String) throws(Failure) -> FileDescriptor? {
        for _ in 0..<1500 {
            guard let opened = try? FileDescriptor.open(Array(file.utf8), O_RDONLY | O_NONBLOCK) else { return nil }
            do {
                try opened.lock()
                // The command before may have replaced the file since it was opened.
                var (locked, named) = (stat(), stat())
                guard fstat(opened.number, &locked) == 0, stat(file, &named) == 0 else { return nil }
                if locked.st_ino == named.st_ino { return opened }
            } catch {
                guard error.code == EWOULDBLOCK else { return nil }
                usleep(20_000)
            }
        }
        throw Failure(.locked, "another process has locked \(file)", hint: "try again when it has finished")
    }

    private static func folder(of file: String) -> String {
        let folder = String(file[..<(file.lastIndex(of: "/") ?? file.startIndex)])
        return folder.isEmpty ? "/" : folder
    }

    /// The file as it was, without the environment.
    package func before(_ paths: ConfigurationPaths) throws(ConfigurationError) -> Configuration {
        try resolve(original, paths)
    }

    /// The same with the changes.
    package func after(_ paths: ConfigurationPaths) throws(ConfigurationError) -> Configuration {
        try resolve(editor.bytes, paths)
    }

    /// Places belong to paths by position, so one list must not change without the other.
    private func requireSamePlaces(_ paths: ConfigurationPaths) throws {
        let old = (try? before(paths).backups) ?? []
        for set in try after(paths).backups where !set.readFrom.isEmpty {
            guard old.contains(where: { $0.name == set.name && $0.readFrom == set.readFrom && $0.paths != set.paths })
            else { continue }
            throw Failure(
                .usage, "the paths of \(set.name) cannot change without its read_from, which has a place for each",
                hint:
                    "give all places again with `quloud sets edit` and -o read_from=PLACE, or edit both lists in the file"
            )
        }
    }

    /// Identifies the contents that the file had.
    package var revision: String { SHA256.hash(original).hex }

    package static func changedMeanwhile(_ file: String) -> Failure {
        Failure(
            .locked, "\(file) was changed by someone else; nothing was saved",
            hint: "review the settings, then try again")
    }

    private func resolve(_ bytes: [UInt8], _ paths: ConfigurationPaths) throws(ConfigurationError) -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: file, directory: Self.folder(of: file), bytes: bytes), paths: paths)
    }

    /// - Parameters:
    ///   - index: which `[[backup]]` or `[[notify]]`, for their keys.
    ///   - toml: nil removes the key, so that its default applies.
    package mutating func set(_ key: ConfigurationKey, at index: Int? = nil, to toml: String?) throws {
        let paths = key.spellings.map { key in index.map { "\(key.section)[\($0)].\(key.name)" } ?? key.path }
        // A file keeps the name that it has for the key.
        let chosen = paths.first(where: editor.has) ?? paths.first(where: editor.showsDefault) ?? paths[0]
        for other in paths where other != chosen && editor.has(other) { try change(other, to: nil) }
        try change(chosen, to: toml)
    }

    package mutating func set(_ overrides: [ConfigurationOverride]) throws {
        for override in overrides {
            guard let key = ConfigurationKey.named(override.key) else { continue }
            try set(key, to: key.text(key.value(of: override.value)))
        }
    }

    /// Removes a `[[backup]]` or `[[notify]]`.
    package mutating func remove(_ section: String, at index: Int) throws {
        try change("\(section)[\(index)]", to: nil)
    }

    /// Adds a `[[backup]]` or `[[notify]]` at the end.
    package mutating func append(_ values: [(key: ConfigurationKey, toml: String)]) {
        guard let section = values.first?.key.section else { return }
        editor.append(["[[\(section)]]"] + values.map { "\($0.key.shown.name) = \($0.toml)" })
    }

    package mutating func append(tables: String) {
        guard !tables.isEmpty else { return }
        let lines = tables.split(separator: "\n", omittingEmptySubsequences: false).dropFirst().dropLast()
        editor.append(lines.map(String.init))
    }

    private mutating func change(_ path: String, to toml: String?) throws {
        do {
            try editor.set(path, to: toml)
        } catch is TOMLEditor.UnsupportedLayout {
            throw Failure(
                .usage, "cannot change \(path) without rearranging \(file); nothing was changed",
                hint: "edit the file, then run `quloud reload`")
        } catch let error as TOMLError {
            // Says where the file is not TOML, if the fault is not in the change.
            _ = try before(.current(environment: [:]))
            throw Failure(
                .usage, "cannot change \(path): \(error.message); nothing was changed",
                hint: "use a shorter or simpler value")
        }
    }

    /// - Returns: the configuration as the file has it now.
    /// - Throws: what would be wrong with it; nothing is written then.
    @discardableResult
    package func save(_ paths: ConfigurationPaths) throws -> Configuration {
        try requireSamePlaces(paths)
        let configuration = try resolve(editor.bytes, paths)
        defer { withExtendedLifetime(lock) {} }
        // Text editors ignore the lock.
        guard try BoundedFile.read(file, sizeMax: ConfigurationLoader.sizeMax) == original else {
            throw Self.changedMeanwhile(file)
        }
        try write(editor.bytes)
        return configuration
    }

    /// Puts back what was there before `save`.
    /// - Returns: false if the file was changed again since, and so was left alone.
    @discardableResult
    package func undo() throws -> Bool {
        let lock = try Self.lock(file)
        defer { withExtendedLifetime(lock) {} }
        guard try BoundedFile.read(file, sizeMax: ConfigurationLoader.sizeMax) == editor.bytes else { return false }
        try write(original)
        return true
    }

    /// Through a symbolic link, and with the mode and owner that the file has.
    private func write(_ bytes: [UInt8]) throws(Failure) {
        guard bytes.count <= ConfigurationLoader.sizeMax else {
            throw Failure(
                .usage,
                "\(file) would exceed its limit of \(Wording.bytes(ConfigurationLoader.sizeMax)); nothing was changed",
                hint: "move long lists of patterns into an exclude file, or name folders instead of files")
        }
        let resolved = realpath(file, nil)
        defer { free(resolved) }
        let path = resolved.map { String(cString: $0) } ?? file
        var status = stat()
        let isKnown = stat(path, &status) == 0
        do {
            let mode = isKnown ? UInt16(status.st_mode & 0o777) : 0o644
            try AtomicFile.write(bytes, to: Array(path.utf8), permissions: mode, replacing: true)
        } catch {
            throw Failure(
                .failed, "cannot write \(file): \(error)", hint: Self.hint(forWriteError: error.code))
        }
        // Only root can give a file away. Anybody else had the right to replace it.
        if isKnown { lchown(path, status.st_uid, status.st_gid) }
    }

    static func hint(forWriteError code: Int32) -> String {
        switch code {
        case EACCES, EPERM: "run the command as the file's owner, or with sudo"
        case ENOSPC, EDQUOT: "free some space on that disk, then run the command again"
        default: "check that the disk works and is mounted for writing"
        }
    }

    /// Writes values that the program chose, whatever else is wrong with the file.
    package static func set(_ overrides: [ConfigurationOverride], in file: String) throws {
        var edit = try ConfigurationEdit(file)
        try edit.set(overrides)
        try edit.write(edit.editor.bytes)
        withExtendedLifetime(edit.lock) {}
    }
}
