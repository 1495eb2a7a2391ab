import FoundationEssentials
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSystem

/// Which of the lost machine's settings a recovery that awaits sources has taken, so that it can tell what a later
/// source changes from what the owner has changed.
struct Inheritance: Codable, Sendable, Equatable {
    /// The configuration file, for commands that run without a daemon.
    var file: String
    /// The sequence number of the catalog head that had `settings`.
    var head: UInt64
    /// How many sources were awaited then.
    var awaited: Int
    var settings: String
    /// The hash of each file that the recovery has written, by its path.
    var copies: [String: String] = [:]
    /// False once the last source's settings are in. Until then, this machine's own must not replace them.
    var isOpen = true
    /// Newer settings that the owner has to decide on, by the id of their part.
    var withheld: [String: Withheld] = [:]

    /// The id that stands for all settings, where the last saved ones could not be read.
    static let unread = "unread"

    struct Withheld: Codable, Sendable, Equatable {
        var title: String
        /// What this machine had.
        var own: [String: String]?
        /// The keys in dispute. Without them, any change to the part is the owner's decision.
        var keys: Set<String>?
        /// For `unread`: the size of the custody log when its settings could not be read.
        var logSize: UInt64?

        /// A change to other keys decides nothing: suspending a set does not choose its retention policy.
        func isOpen(given values: [String: String]?) -> Bool {
            guard let own, let values, let keys, !keys.isEmpty else { return values == own }
            return keys.contains { values[$0] == own[$0] }
        }
    }

    /// The copies that nobody has changed.
    var untouchedCopies: Set<String> { Set(copies.filter { Self.hash(ofFile: $0.key) == $0.value }.keys) }

    static func hash(ofFile path: String) -> String? {
        (try? BoundedFile.read(path, sizeMax: SavedFiles.sizeMax)).map { SHA256.hash($0).hex }
    }

    /// Deleting the file with the newer settings decides against all of them.
    func undecided(in configuration: Configuration) -> [String: Withheld] {
        guard FileAccess.exists(configuration.directory.recoveredSettings) else { return [:] }
        let parts = SettingsMerge.parts(of: configuration)
        return withheld.filter { $0.value.isOpen(given: parts[knownAs: $0.key]?.values) }
    }
}

extension CustodyCatalog {
    /// The settings that wait for the next catalog head. After a recovery, they are from another branch of the history.
    func proposedSettings() async throws -> [UInt8]? {
        SettingsPart.newest(in: try await proposals(limit: .max).map(\.entry))
    }
}

extension DataDirectory {
    var inheritance: StateFile<Inheritance> {
        let remedy = "delete it, and check that your backup sets are complete; until then no settings are saved"
        var file = StateFile<Inheritance>("inheritance.json", in: state, remedy: remedy) {
            try JSONDecoder().decode(Inheritance.self, from: Data($0))
        } encode: {
            Array(try JSONEncoder().encode($0))
        }
        file.sizeMax = 4 * ConfigurationLoader.sizeMax
        return file
    }

    /// Also if the record is damaged, which status reports.
    var awaitsSettings: Bool {
        do { return try inheritance.read()?.isOpen == true } catch { return true }
    }

    /// Whether this machine's settings may be outdated, and so must not replace those that are saved for a recovery.
    func keepsSavedSettings(against configuration: Configuration) -> Bool {
        awaitsSettings || (try? inheritance.read())?.undecided(in: configuration).isEmpty == false
    }

    /// Also if the record is damaged.
    func isUndecided(set name: String, in configuration: Configuration) -> Bool {
        let formerNames = configuration.backups.first { $0.name == name }?.formerNames ?? []
        let ids = ([name] + formerNames).map(SettingsMerge.id(ofSet:)) + [Inheritance.unread]
        do {
            return try inheritance.read()?.undecided(in: configuration).keys.contains(where: ids.contains) == true
        } catch {
            return true
        }
    }

    /// Forgets what the owner has decided on, and the whole record once nothing is left of it.
    func closeInheritance(for configuration: Configuration) throws {
        guard let known = try inheritance.read() else { return }
        var record = known
        (record.isOpen, record.settings, record.copies) = (false, "", [:])
        record.withheld = record.undecided(in: configuration)
        guard record != known else { return }
        try inheritance.write(record.withheld.isEmpty ? nil : record)
    }
}
