import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// Writes a node's configuration again: from the copy that it last worked with, or else from its catalog.
struct ConfigurationFix: Sendable {
    let file: String
    let directory: DataDirectory
    let environment: [String: String]
    let paths: ConfigurationPaths

    private var folder: String { SetupContact(file: file).folder }

    func run() async throws -> FixReport {
        guard directory.hadNode else {
            throw Failure(
                .notFound, "no node found in \(directory.path)",
                hint: "name its data directory with --data-dir DIR; if that is lost too, run `quloud recover`")
        }
        // Beside the file, so that relative paths mean the same. The old file stays until this one is known to work.
        let draft = file + ".fixed"
        defer { unlink(draft) }
        try DataDirectory(path: folder).create()
        var text = try fromCopy(into: draft)
        if text == nil { text = try await fromCatalog(into: draft) }
        if try resolve(draft).node.dataDirectory != directory.path {
            try ConfigurationEdit.set([.init(key: "node.data_dir", value: directory.path, flag: "fix")], in: draft)
        }
        var report = FixReport()
        if let old = ConfigurationCopy.read(file), !old.bytes.isEmpty {
            let aside = "\(file).before-fix-\(SystemTime().now.milliseconds)"
            try write(old, to: aside)
            report.kept = [aside]
        }
        guard rename(draft, file) == 0 else { throw Self.unwritable(file, Errno(errno, "rename")) }
        try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).sync()
        report.fixed = [.init(.configuration, "wrote \(file) \(text ?? "")")]
        return report
    }

    /// - Returns: where it came from; nil if no copy can be used.
    private func fromCopy(into draft: String) throws -> String? {
        // The package keeps the second when it is purged.
        for path in [ConfigurationCopy(in: directory).path, directory.path + "/node.toml.purged"] {
            guard let copy = ConfigurationCopy.read(path), !copy.bytes.isEmpty else { continue }
            try write(copy, to: draft)
            if (try? resolve(draft)) != nil { return "from the copy that the node last worked with" }
        }
        return nil
    }

    private func fromCatalog(into draft: String) async throws -> String {
        let (settings, role) = try await saved()
        let text = try ConfigurationTemplate.render(overriding: machineKeys(role), paths: paths)
        try write((Array(text.utf8), 0o644), to: draft)
        var notes = ["set this machine's own keys again, such as holder.blob_dir, [page] and a broker's address"]
        if let settings {
            var edit = try ConfigurationEdit(draft)
            let saved = try PortableSettings(stored: settings, paths: paths)
            for (key, value) in saved.values
            where role?.kind == .host || key.path != PortableSettings.publicHost {
                try edit.set(key, to: key.text(value))
            }
            edit.append(tables: saved.backupTables + saved.notifyTables)
            for store in saved.stores { try edit.put(store, among: []) }
            try edit.save(paths)
            notes += saved.skipped.map { "left out \($0)" }
        }
        let source = settings == nil ? "with default settings" : "from the settings in the catalog"
        return "\(source), because the node has no usable copy of it; " + notes.joined(separator: "; ")
    }

    private func saved() async throws -> (settings: [UInt8]?, role: NetworkRole?) {
        guard directory.hasCatalog else { return (nil, nil) }
        let lock = try NodeFix.lock(directory)
        defer { lock.close() }
        let catalog = try await SQLiteOwnerCatalog.open(at: directory.catalog)
        do {
            let found = (try await catalog.savedSettings(orProposed: true), try await catalog.networkRole())
            try await catalog.close()
            return found
        } catch {
            try? await catalog.close()
            throw error
        }
    }

    /// What the data directory tells of the machine's roles and its network.
    private func machineKeys(_ role: NetworkRole?) -> [ConfigurationOverride] {
        var keys = [("node.data_dir", directory.path)]
        if !directory.hasOwner, !directory.hasCatalog { keys.append(("owner.enabled", "false")) }
        if role?.kind == .host, let listen = role?.address, !listen.isEmpty { keys.append(("broker.listen", listen)) }
        let listed = (try? directory.state.roster.read())?.roster?.addresses ?? []
        let address = BrokerAddresses(listed: listed)?.main ?? (role?.kind == .member ? role?.address : nil)
        if directory.hasJoined, let address {
            keys += [
                ("fabric.broker", "tls://\(address)"), ("fabric.ca_file", directory.authority),
                ("fabric.tls_name", FabricKeys.brokerName), ("fabric.nkey_seed_file", directory.login),
            ]
            // It must not begin to store for others unasked.
            if !directory.hasIndex { keys.append(("holder.enabled", "false")) }
        }
        return keys.map { ConfigurationOverride(key: $0, value: $1, flag: "fix") }
    }

    private func resolve(_ draft: String) throws -> Configuration {
        let bytes = try BoundedFile.read(draft, sizeMax: ConfigurationLoader.sizeMax)
        return try Configuration.resolve(
            file: ConfigurationFile(name: file, directory: folder, bytes: bytes), environment: environment, paths: paths
        )
    }

    private func write(_ text: (bytes: [UInt8], mode: UInt16), to path: String) throws(Failure) {
        do { try AtomicFile.write(text.bytes, to: Array(path.utf8), permissions: text.mode, replacing: true) } catch {
            throw Self.unwritable(path, error)
        }
    }

    private static func unwritable(_ path: String, _ error: Errno) -> Failure {
        Failure(
            .failed, "cannot write \(path): \(error)",
            hint: "let the node's user write to that folder, or choose another with --config FILE")
    }
}
