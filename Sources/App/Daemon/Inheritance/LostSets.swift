import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// The scheduled sets that a recovery has found, and that the machine's own configuration lacks. It may be an old copy,
/// and status would stay green while they are no longer backed up.
struct LostSets: Sendable {
    static let reason = "which is missing here, so it is not backed up"

    let configuration: Configuration
    var paths = ConfigurationPaths.current(environment: Environment.all())

    /// Has status name them until the owner has decided, along with the sets whose policy may be as old. It blocks.
    /// - Parameter known: the settings that the node had, in TOML.
    /// - Returns: their titles; none if no set is lost.
    func withhold(since known: [UInt8], file: String) throws -> [String] {
        guard !configuration.owner.readOnly, let former = try? PortableSettings(stored: known, paths: paths) else {
            return []
        }
        let names = Set(configuration.backups.flatMap { [$0.name] + $0.formerNames })
        guard former.backups.contains(where: { !$0.schedule.isEmpty && !names.contains($0.name) }) else { return [] }
        let directory = configuration.directory
        // The file with the newer settings is in use then, and status already points to it.
        if let record = try directory.inheritance.read(), record.isOpen || !record.undecided(in: configuration).isEmpty
        {
            return []
        }
        var record = Inheritance(file: file, head: 0, awaited: 0, settings: "", isOpen: false)
        let here = SettingsMerge.parts(of: configuration)
        for (set, part) in zip(former.backups, SettingsMerge.parts(of: former).filter { $0.section == "backup" }) {
            let own = here[id: part.id]?.values
            guard own != part.values, own != nil || !names.contains(set.name) else { continue }
            let reason = own == nil ? Self.reason : "which differs here"
            record.withheld[part.id] = .init(title: "\(part.title) (\(reason))", own: own)
        }
        try AtomicFile.write(known, to: Array(directory.recoveredSettings.utf8), permissions: 0o600, replacing: true)
        try directory.inheritance.write(record)
        return record.withheld.values.map(\.title).sorted()
    }
}
