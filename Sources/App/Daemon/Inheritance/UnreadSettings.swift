import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// The wait for settings in a part of the custody log that no holder has returned. This machine's may be older, so
/// it applies no retention policy meanwhile, and does not save its own.
struct UnreadSettings: Sendable {
    private static let placeholder = Array(
        "# The last saved settings could not be read. Delete this file to go on with this machine's.\n".utf8)

    let sets: LostSets
    /// The configuration file.
    let file: String

    private var directory: DataDirectory { sets.configuration.directory }

    /// The size of the log when the wait began; nil if there is no wait.
    func logSize() throws -> UInt64? { try sets.openRecord(file: file).withheld[Inheritance.unread]?.logSize }

    /// It blocks.
    func begin(logSize: UInt64) throws {
        var record = try sets.openRecord(file: file)
        if !FileAccess.exists(directory.recoveredSettings) {
            let path = Array(directory.recoveredSettings.utf8)
            try AtomicFile.write(Self.placeholder, to: path, permissions: 0o600, replacing: true)
        }
        record.withheld[Inheritance.unread] = .init(title: "the saved settings", logSize: logSize)
        try directory.inheritance.write(record)
    }

    /// The caller has compared the settings by now, so that no policy runs in between. It blocks.
    func end() throws {
        guard var record = try directory.inheritance.read(), record.withheld[Inheritance.unread] != nil else { return }
        record.withheld[Inheritance.unread] = nil
        try directory.inheritance.write(record.withheld.isEmpty && !record.isOpen ? nil : record)
        let copy = try? BoundedFile.read(directory.recoveredSettings, sizeMax: Self.placeholder.count)
        if copy == Self.placeholder { _ = try AtomicFile.remove(Array(directory.recoveredSettings.utf8)) }
    }
}

extension CustodyCatalog {
    /// Whether the last saved settings may be in a part of the log that a recovery could not read.
    func mayLackSettings() async throws -> Bool {
        let missing = try await custody().missing
        guard !missing.isEmpty else { return false }
        let later = try await leaves(from: missing.upperBound, limit: .max).map { try $0.entry() }
        return SettingsPart.newest(in: later) == nil
    }

    /// The last that were saved before the log had this size.
    func savedSettings(below size: UInt64) async throws -> [UInt8]? {
        guard let subject = try await subjects(of: .settingsSaved).first else { return nil }
        let all = try await leaves(of: .settingsSaved, about: subject, from: 0, limit: .max)
        return SettingsPart.newest(in: try all.filter { $0.index < size }.map { try $0.entry() })
    }
}
