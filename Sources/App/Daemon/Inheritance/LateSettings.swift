import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Gives a recovered machine the newer settings and saved files that a further source has brought. Its calls block, and
/// can be repeated after an interruption.
struct LateSettings: Sendable {
    /// What the recovered history says now.
    struct Found: Sendable {
        var head: UInt64
        var awaited: Int
        var settings: [UInt8]
        var files: FoundFiles
    }

    let found: Found
    let file: String
    let directory: DataDirectory
    var paths = ConfigurationPaths.current(environment: Environment.all())
    /// Somebody reads the report before the node starts. Otherwise new shell commands wait for the owner.
    var isAttended = false
    var isBrokerHost = false
    /// Every change waits for the owner.
    var appliesNothing = false

    /// After the first source, whose settings the configuration has by now.
    func begin() throws {
        guard found.awaited > 0 else { return try directory.inheritance.write(nil) }
        let empty = Inheritance(file: file, head: 0, awaited: 0, settings: "")
        try directory.inheritance.write(advancing(empty))
    }

    /// - Returns: nil if nothing has changed.
    func take(after known: Inheritance) throws -> RestoredSettings? {
        // A catalog that was rebuilt meanwhile may be older.
        guard found.head >= known.head else { return nil }
        var (record, report) = (known, RestoredSettings(file: file))
        let untouched = known.untouchedCopies
        var withheld = merge(known, untouched: untouched, into: &report)
        if !withheld.isEmpty { try writeCopy() }
        do {
            let files = try returnFiles(untouched: untouched, alsoToCopy: !withheld.isEmpty)
            if files != ReturnedFiles() { report.files = files }
        } catch {
            if withheld.isEmpty { try writeCopy() }
            withheld["files"] = .init(title: "its tokens and exclude files (\(Failure(explaining: error).message))")
        }
        record.withheld.merge(withheld) { $1 }
        report.kept = withheld.values.map(\.title).sorted()
        if !withheld.isEmpty { report.copy = directory.recoveredSettings }
        try directory.inheritance.write(advancing(record))
        return report == RestoredSettings(file: file) ? nil : report
    }

    private func writeCopy() throws {
        let copy = Array(directory.recoveredSettings.utf8)
        try AtomicFile.write(found.settings, to: copy, permissions: 0o600, replacing: true)
    }

    /// - Returns: what was not applied.
    private func merge(_ known: Inheritance, untouched: Set<String>, into report: inout RestoredSettings)
        -> [String: Inheritance.Withheld]
    {
        var withheld: [String: Inheritance.Withheld] = [:]
        var changes: [SettingsMerge.Change] = []
        func withhold(_ changes: [SettingsMerge.Change], _ reason: String) {
            for one in changes {
                let title = "\(one.part.title) (\(reason))"
                withheld[one.part.id] = .init(title: title, own: one.own?.values, keys: one.keys)
            }
        }
        do {
            var edit = try ConfigurationEdit(file)
            let own = try edit.before(paths)
            let older = try PortableSettings(stored: Array(known.settings.utf8), paths: paths)
            let newer = try PortableSettings(stored: found.settings, paths: paths)
            if !Set(newer.skipped).isSubset(of: older.skipped) {
                report.skipped = newer.skipped
                withheld["skipped"] = .init(title: "keys that this version does not know")
            }
            // An earlier source has left out the broker's name, if this machine was not its host then.
            let start = own.broker.publicHost.isEmpty ? older.withoutPublicHost : older
            var merge = SettingsMerge(from: start, to: newer, own: own, copies: untouched)
            if appliesNothing { merge.treatAllAsConflicts() }
            func isRelevant(_ change: SettingsMerge.Change) -> Bool {
                isBrokerHost || change.part.id != PortableSettings.publicHost
            }
            let conflicts = merge.conflicts.filter(isRelevant)
            withhold(conflicts.filter(\.isRemoval), "which it had removed")
            withhold(conflicts.filter { !$0.isRemoval }, "which differs here")
            withhold(conflicts.filter { $0.own == nil }, "which is missing here")
            withhold(conflicts.filter { $0.own == nil && $0.part.section == "backup" }, LostSets.reason)
            changes = merge.changes.filter(isRelevant)
            if !isAttended {
                withhold(changes.filter { !$0.commands.isEmpty }, "which runs a new shell command")
                changes.removeAll { !$0.commands.isEmpty }
            }
            guard !changes.isEmpty else { return withheld }
            try edit.apply(changes)
            let held = try scheduled(in: edit.after(paths)).subtracting(scheduled(in: own))
            try RestoreHold(in: directory.state).hold(also: held)
            try edit.save(paths)
            report.describe(changes)
            report.heldSets = held.sorted()
        } catch {
            let problem = Failure(explaining: error).message
            report.problem = problem
            withhold(changes, problem)
            if changes.isEmpty { withheld["all"] = .init(title: "its settings (\(problem))") }
        }
        return withheld
    }

    private func scheduled(in configuration: Configuration) -> Set<String> {
        Set(configuration.backups.filter { !$0.schedule.isEmpty }.map(\.name))
    }

    /// Replaces the copies that are out of date, and supplies those that are missing. What the owner has put there stays.
    private func returnFiles(untouched: Set<String>, alsoToCopy: Bool) throws -> ReturnedFiles {
        var renewed: [ReturnedFiles.Restored] = []
        var spared: Set<String> = []
        for (named, bytes) in savedFiles where FileAccess.exists(named.home) {
            guard Inheritance.hash(ofFile: named.home) != SHA256.hash(bytes).hex else { continue }
            guard untouched.contains(named.home) else {
                spared.insert(named.home)
                continue
            }
            try directory.restore(bytes, to: named.home)
            renewed.append(.init(purpose: named.purpose, file: named.home))
        }
        func supply(_ file: String) throws -> ReturnedFiles {
            try FilesReturn(found: found.files, file: file, paths: paths, directory: directory, spared: spared).run()
                .files
        }
        // The next catalog head drops the files of whatever is withheld. A copy that cannot be parsed is reported already.
        if alsoToCopy { do { _ = try supply(directory.recoveredSettings) } catch is ConfigurationError {} }
        var files = try supply(file)
        files.restored += renewed.filter { !files.restored.contains($0) }
        return files
    }

    /// The files that the saved settings name, as far as they were saved.
    private var savedFiles: [(named: NamedFile, bytes: [UInt8])] {
        guard let saved = try? PortableSettings(stored: found.settings, paths: paths) else { return [] }
        var lost = Configuration()
        lost.node.dataDirectory = directory.path
        (lost.backups, lost.notifies, lost.stores) = (saved.backups, saved.notifies, saved.stores)
        return lost.namedFiles.compactMap { named in found.files.saved[named.name]?.bytes.map { (named, $0) } }
    }

    private func advancing(_ known: Inheritance) -> Inheritance {
        var record = known
        (record.file, record.head, record.awaited) = (file, found.head, found.awaited)
        record.settings = String(decoding: found.settings, as: UTF8.self)
        for (named, bytes) in savedFiles {
            let hash = SHA256.hash(bytes).hex
            if Inheritance.hash(ofFile: named.home) == hash { record.copies[named.home] = hash }
        }
        return record
    }
}

extension RestoredSettings {
    fileprivate mutating func describe(_ changes: [SettingsMerge.Change]) {
        for change in changes {
            let part = change.part
            let name = String(part.title.drop { $0 != " " }.dropFirst())
            commands += change.commands
            switch part.section {
            case _ where change.isRemoval: keys.append("\(part.title): removed")
            case "backup": sets.append(name)
            case "notify": notifications.append(name)
            case "store": stores = (stores ?? []) + [name]
            default: keys.append("\(part.title) = \(part.values[part.id] ?? "")")
            }
        }
    }
}
