import QuloudCrypto

/// The part of a configuration that belongs to the owner, not to the machine, and comes back with the recovery words.
/// Its stored form is TOML with the keys of `node.toml`, without those that have their default.
package struct PortableSettings: Sendable {
    private let configuration: Configuration
    /// Why some of the stored settings were left out, such as keys of a later version.
    package private(set) var skipped: [String] = []

    package init(_ configuration: Configuration) { self.configuration = configuration }

    /// Leaves out each key that this version refuses, and each section that is of no use without it.
    /// - Throws: for what is not TOML, or cannot be blamed on a line.
    package init(stored: [UInt8], paths: ConfigurationPaths) throws(ConfigurationError) {
        var lines = stored.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        var round = 0
        while true {
            let bytes = Array(lines.joined(separator: [UInt8(ascii: "\n")]))
            do {
                let file = ConfigurationFile(name: "the saved settings", directory: "/", bytes: bytes)
                configuration = try Configuration.resolve(file: file, paths: paths)
                return
            } catch {
                round += 1
                guard round <= Self.roundsMax, (try? TOMLDocument.entries(of: bytes)) != nil else { throw error }
                for problem in error.problems {
                    guard case .file(_, let line) = problem.origin, lines.indices.contains(line - 1) else {
                        throw error
                    }
                    Self.erase(line - 1, from: &lines)
                    skipped.append(problem.message)
                }
            }
        }
    }

    /// A key can take its section along, and that can leave another key without meaning.
    private static let roundsMax = 8

    /// A header takes its keys along, or they would join the section before it.
    private static func erase(_ index: Int, from lines: inout [ArraySlice<UInt8>]) {
        func isHeader(_ line: ArraySlice<UInt8>) -> Bool { line.first == UInt8(ascii: "[") }
        let next = isHeader(lines[index]) ? lines[(index + 1)...].firstIndex(where: isHeader) : index + 1
        for line in index..<(next ?? lines.count) { lines[line] = [] }
    }

    /// These describe one machine: its files, its addresses, its roles and how it reaches the broker.
    private static let localSections: Set = ["fabric", "broker", "page", "search", "worker", "attestation", "bfv"]
    private static let localKeys: Set = [
        "node.data_dir", "holder.enabled", "holder.blob_dir", "holder.allow_unsafe_filesystem", "owner.enabled",
        "owner.passphrase_file", "owner.read_only", "strangers.link", "strangers.blob_dir",
        "holder.store", "holder.s3_endpoint", "holder.s3_region", "holder.s3_credentials_file", "holder.s3_read_limit",
        // Consent to open ports is for one router. The other [links] keys are privacy choices, which must come back.
        "links.listen", "links.public_host", "links.map_ports",
    ]
    /// Members reach the broker under this name, whichever machine runs it.
    package static let publicHost = "broker.public_host"

    private static let keys = ConfigurationKey.all.filter {
        $0.path == publicHost || !localSections.contains($0.section) && !localKeys.contains($0.path)
    }

    package var values: [(key: ConfigurationKey, value: ConfigurationValue)] {
        Self.changed(Self.keys, in: configuration)
    }

    package var withoutPublicHost: PortableSettings {
        var rest = configuration
        rest.broker.publicHost = ""
        return PortableSettings(rest)
    }

    package var backups: [Configuration.Backup] { configuration.backups }
    package var storesWithStrangers: Bool { configuration.strangers.store }
    package var notifies: [Configuration.Notify] { configuration.notifies }

    /// Without those that are only read, unless a set names them.
    package var stores: [Configuration.Store] {
        configuration.stores.filter { store in !store.isReadOnly || backups.contains { $0.to.contains(store.name) } }
    }

    /// For a machine that has stores of its own, perhaps the same ones under other names.
    /// - Returns: the same with the sets naming stores as that machine will, and the stores that it needs for them.
    package func naming(stores own: [Configuration.Store]) -> (
        settings: PortableSettings, lacking: [Configuration.Store]
    ) {
        var (renamed, all) = (configuration, own)
        var names: [String: String] = [:]
        for var store in stores where backups.contains(where: { $0.to.contains(store.name) }) {
            let saved = store.name
            if !all.contains(where: { $0.id == store.id }) {
                if all.contains(where: { $0.name == saved }) {
                    store.name = "\(saved.prefix(20))-\(store.id.prefix(6))"
                }
                all.append(store)
            }
            names[saved] = all.first { $0.id == store.id }?.name
        }
        for index in backups.indices { renamed.backups[index].to = backups[index].to.map { names[$0] ?? $0 } }
        return (PortableSettings(renamed), Array(all.dropFirst(own.count)))
    }

    static func tables(of stores: [Configuration.Store]) -> String {
        tables(stores.map(Configuration.init(store:)), ConfigurationKey.storeKeys)
    }

    package var stored: [UInt8] {
        let lines = values.map { "\($0.key.path) = \($0.key.text($0.value))\n" }
        let sets = Self.tables(backups.map(Configuration.init(backup:)), ConfigurationKey.backupKeys)
        return Array((lines.joined() + sets + notifyTables + Self.tables(of: stores)).utf8)
    }

    package var backupTables: String {
        Self.tables(backups.map(Configuration.init(backup:)), ConfigurationKey.backupKeys.map(\.shown))
    }
    package var notifyTables: String {
        Self.tables(notifies.map(Configuration.init(notify:)), ConfigurationKey.notifyKeys)
    }

    private static func tables(_ entries: [Configuration], _ keys: [ConfigurationKey]) -> String {
        entries.map { one in
            let lines = changed(keys, in: one).map { "\($0.key.name) = \($0.key.text($0.value))\n" }
            return "\n[[\(keys.first?.section ?? "")]]\n" + lines.joined()
        }.joined()
    }

    static func changed(
        _ keys: [ConfigurationKey], in configuration: Configuration
    ) -> [(key: ConfigurationKey, value: ConfigurationValue)] {
        keys.map { (key: $0, value: $0.read(configuration)) }.filter { $0.value != $0.key.defaultValue }
    }
}
