import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudServices

/// Puts the settings that a recovery found into the configuration file. What the user has set there already stays.
struct SettingsReturn: Sendable {
    let configuration: Configuration
    /// Keys that were given on the command line.
    let given: Set<String>
    let file: String
    let paths: ConfigurationPaths
    let isBrokerHost: Bool
    /// This recovery makes the machine the broker host. An earlier one, from a friend, left out the broker's name.
    var becomesHost = false

    /// - Parameter merges: false where the machine was set up before, and only its catalog was rebuilt.
    /// - Returns: nil when the configuration has these settings already; and the sets that it has now.
    func run(_ stored: [UInt8], merges: Bool) throws -> (RestoredSettings?, sets: [Configuration.Backup]) {
        guard stored != PortableSettings(configuration).stored else { return (nil, configuration.backups) }
        var report = RestoredSettings(file: file)
        var sets = configuration.backups
        var isMerged = merges
        do {
            if merges {
                sets = try merge(try PortableSettings(stored: stored, paths: paths), into: &report)
            } else if becomesHost {
                isMerged = try restorePublicHost(try PortableSettings(stored: stored, paths: paths), into: &report)
            }
        } catch {
            report = RestoredSettings(file: file)
            report.problem = Failure(explaining: error).message
        }
        if !isMerged || report.problem != nil || !report.kept.isEmpty || report.skipped != nil {
            let copy = configuration.directory.recoveredSettings
            try AtomicFile.write(stored, to: Array(copy.utf8), permissions: 0o600, replacing: true)
            report.copy = copy
        }
        return (report, sets)
    }

    /// - Returns: whether that was the only setting in which the file differed.
    private func restorePublicHost(_ saved: PortableSettings, into report: inout RestoredSettings) throws -> Bool {
        guard configuration.broker.publicHost.isEmpty,
            let entry = saved.values.first(where: { $0.key.path == PortableSettings.publicHost })
        else { return false }
        let text = entry.key.text(entry.value)
        var edit = try ConfigurationEdit(file)
        try edit.set(entry.key, to: text)
        let written = try edit.save(paths)
        report.keys = ["\(entry.key.title) = \(text)"]
        return PortableSettings(written).stored == saved.stored
    }

    private func merge(_ saved: PortableSettings, into report: inout RestoredSettings) throws -> [Configuration.Backup]
    {
        let written = try TOMLDocument.entries(of: try BoundedFile.read(file, sizeMax: ConfigurationLoader.sizeMax))
        let set = given.union(written.map(\.path))
        var values = saved.values.filter { isBrokerHost || $0.key.path != PortableSettings.publicHost }
        func isSet(_ key: ConfigurationKey) -> Bool { key.spellings.contains { set.contains($0.path) } }
        report.kept = values.filter { isSet($0.key) && $0.key.read(configuration) != $0.value }.map(\.key.shown.title)
        values.removeAll { isSet($0.key) }
        report.keys = values.map { "\($0.key.shown.title) = \($0.key.text($0.value))" }

        let (backups, notifies) = (
            configuration.backups.isEmpty ? saved.backups : [], configuration.notifies.isEmpty ? saved.notifies : []
        )
        if backups.isEmpty, !saved.backups.isEmpty, saved.backups != configuration.backups {
            report.kept.append("[[backup]]")
        }
        if notifies.isEmpty, !saved.notifies.isEmpty, saved.notifies != configuration.notifies {
            report.kept.append("[[notify]]")
        }
        // A set cannot be written without the stores that it names.
        let own = try ConfigurationEdit(file).before(paths).stores
        let (named, stores) = backups.isEmpty ? (saved, []) : saved.naming(stores: own)
        let tables = (backups.isEmpty ? "" : named.backupTables) + (notifies.isEmpty ? "" : saved.notifyTables)
        if !values.isEmpty || !tables.isEmpty {
            var edit = try ConfigurationEdit(file)
            for (key, value) in values { try edit.set(key, to: key.text(value)) }
            edit.append(tables: tables)
            for store in stores { try edit.put(store, among: own) }
            try edit.save(paths)
        }

        (report.sets, report.notifications) = (backups.map(\.name), notifies.map(\.title))
        report.commands = (backups.flatMap { [$0.before, $0.after] } + notifies.map(\.command)).filter { !$0.isEmpty }
        report.stores = stores.isEmpty ? nil : stores.map(\.name)
        report.skipped = saved.skipped.isEmpty ? nil : saved.skipped
        return configuration.backups + backups
    }
}
