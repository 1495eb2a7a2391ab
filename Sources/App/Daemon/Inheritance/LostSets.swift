import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// Compares a machine's sets with those that a recovery has found, where nothing tells which are newer. If the machine's
/// are outdated, status would stay green while a set is not backed up, or while a policy forgets what the other keeps.
struct LostSets: Sendable {
    static let reason = "which is missing here, so it is not backed up"

    let configuration: Configuration
    var paths = ConfigurationPaths.current(environment: Environment.all())

    /// Has status name the sets that differ, until the owner has decided. It blocks.
    /// - Parameter found: settings in TOML.
    /// - Returns: their titles; none unless a scheduled set is missing or a retention policy differs.
    func withhold(against found: [UInt8], file: String) throws -> [String] {
        guard !configuration.owner.readOnly, let other = try? PortableSettings(stored: found, paths: paths),
            other.backups.contains(where: isAtRisk)
        else { return [] }
        let (directory, differing) = (configuration.directory, differences(from: other))
        var record = try openRecord(file: file)
        // Otherwise the file is in use, and status already points to it.
        if record.withheld.keys.allSatisfy({ $0 == Inheritance.unread }) {
            let copy = Array(directory.recoveredSettings.utf8)
            try AtomicFile.write(found, to: copy, permissions: 0o600, replacing: true)
        }
        record.withheld.merge(differing) { known, _ in known }
        try directory.inheritance.write(record)
        return differing.values.map(\.title).sorted()
    }

    /// The record without what the owner has decided on, or a new one.
    func openRecord(file: String) throws -> Inheritance {
        var record =
            try configuration.directory.inheritance.read()
            ?? Inheritance(file: file, head: 0, awaited: 0, settings: "", isOpen: false)
        record.withheld = record.undecided(in: configuration)
        return record
    }

    /// This machine's version of a set, also if either side has renamed it.
    private func counterpart(of set: Configuration.Backup) -> Configuration.Backup? {
        configuration.backups.first { $0.name == set.name || $0.formerNames.contains(set.name) }
            ?? configuration.backups.first { set.formerNames.contains($0.name) }
    }

    private func isAtRisk(_ set: Configuration.Backup) -> Bool {
        guard let own = counterpart(of: set) else { return !set.schedule.isEmpty }
        return own.keep != set.keep
    }

    private func differences(from other: PortableSettings) -> [String: Inheritance.Withheld] {
        let here = SettingsMerge.parts(of: configuration)
        var differing: [String: Inheritance.Withheld] = [:]
        for (set, part) in zip(other.backups, SettingsMerge.parts(of: other).filter { $0.section == "backup" }) {
            guard let name = counterpart(of: set)?.name, let own = here[id: SettingsMerge.id(ofSet: name)] else {
                differing[part.id] = .init(title: "\(part.title) (\(Self.reason))")
                continue
            }
            let keys = own.keys(differingFrom: part)
            guard !keys.isEmpty else { continue }
            differing[own.id] = .init(title: "\(own.title) (which differs here)", own: own.values, keys: keys)
        }
        return differing
    }
}
