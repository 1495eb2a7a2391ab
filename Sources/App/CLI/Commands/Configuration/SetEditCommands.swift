import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud sets add`
struct AddSetCommand: Command {
    var name: String
    var paths: [String]
    var settings: KeySettings
    var isDry = false

    static let usualSchedule = "daily 02:30"

    func run(_ session: Session) async throws {
        var settings = settings
        (settings.words["name"], settings.words["paths"]) = ([name], try session.existing(paths))
        _ = try session.existing(settings.words["exclude_file"] ?? [])
        let isChosen = settings.words["to"] != nil
        if settings.words["to"] == [] { settings.words["to"] = nil }
        settings.words["schedule"] = settings.words["schedule"] ?? [Self.usualSchedule]
        let values = try settings.toml(for: ConfigurationKey.backupKeys, session)
        func change(_ edit: inout ConfigurationEdit) throws {
            guard try !edit.before(session.paths).backups.contains(where: { $0.name == name }) else {
                throw UsageError(
                    "a backup set named \(name) already exists",
                    hint: "run `quloud sets edit \(Wording.argument(name))` to change it")
            }
            try edit.before(session.paths).requireDestinations(settings.words["to"] ?? [])
            try edit.freeName(name, session.paths)
            edit.append(values)
        }
        try await session.existingNode().configuration.requireAdoptable(bySet: name, isChosen: isChosen || isDry) {
            try await session.perform(SnapshotsRequest())
        }
        guard try await session.forecast(ofSet: name, isDry: isDry, after: change) else { return }
        try session.show(name, "added", try await session.edit(change))
    }
}

/// `quloud sets edit`
struct EditSetCommand: Command {
    var name: String
    /// Excludes and tags are added to those that the set has; other values replace.
    var settings: KeySettings
    var addedPaths: [String]
    var removedPaths: [String]
    var removedExcludes: [String]
    var unset: [String] = []
    var isDry = false
    var verb = "changed"

    /// For `quloud sets suspend` and `quloud sets resume`.
    init(_ name: String, _ arguments: Arguments, isSuspended: Bool) throws(UsageError) {
        (self.name, settings) = (name, try KeySettings(arguments, options: [:], keys: []))
        (addedPaths, removedPaths, removedExcludes) = ([], [], [])
        if isSuspended { settings.words["suspended"] = ["true"] } else { unset = ["suspended"] }
        verb = isSuspended ? "suspended" : "resumed"
    }

    init(_ name: String, _ settings: KeySettings, _ arguments: Arguments) throws(UsageError) {
        (self.name, self.settings) = (name, settings)
        isDry = arguments.flag("dry-run")
        if settings.words["to"] == [] { (self.settings.words["to"], unset) = (nil, ["to"]) }
        addedPaths = try KeySettings.texts(arguments.values("add-path"))
        removedPaths = try KeySettings.texts(arguments.values("remove-path"))
        removedExcludes = try KeySettings.texts(arguments.values("remove-exclude"))
        for key in arguments.values("unset") {
            unset.append(try KeySettings.name(of: key.text, among: ConfigurationKey.backupKeys))
        }
        guard !settings.words.isEmpty || !(addedPaths + removedPaths + removedExcludes + unset).isEmpty else {
            throw UsageError("sets edit needs an option that says what to change", hint: arguments.helpHint)
        }
    }

    func run(_ session: Session) async throws {
        _ = try session.existing(settings.words["exclude_file"] ?? [])
        func change(_ edit: inout ConfigurationEdit) throws {
            let sets = try edit.before(session.paths).backups
            let index = try sets.index(named: name)
            try edit.before(session.paths).requireDestinations(settings.words["to"] ?? [])
            for key in ConfigurationKey.backupKeys where unset.contains(key.name) {
                try edit.set(key, at: index, to: nil)
            }
            for (key, toml) in try changes(to: sets[index], session).toml(for: ConfigurationKey.backupKeys, session) {
                try edit.set(key, at: index, to: toml)
            }
        }
        guard try await session.forecast(ofSet: name, isDry: isDry, after: change) else { return }
        try session.show(name, verb, try await session.edit(change))
    }

    private func changes(to set: Configuration.Backup, _ session: Session) throws -> KeySettings {
        var changes = settings
        func change(_ key: String, from old: [String], adding added: [String], removing removed: [String]) throws {
            guard !added.isEmpty || !removed.isEmpty else { return }
            if let missing = removed.first(where: { !old.hasExactly($0) }) {
                throw UsageError(
                    "\(missing) is not among the \(key) of \(name)",
                    hint: old.isEmpty ? "the set has none" : "use one of: \(old.joined(separator: ", "))")
            }
            let kept = unset.contains(key) ? [] : old.filter { !removed.hasExactly($0) }
            changes.words[key] = kept + added.filter { !kept.hasExactly($0) }
        }
        let gone = removedPaths.map { typed in
            set.paths.first { session.absolute(RawText($0)) == session.absolute(RawText(typed)) } ?? typed
        }
        try change("paths", from: set.paths, adding: session.existing(addedPaths), removing: gone)
        try change("excludes", from: set.excludes, adding: settings.words["excludes"] ?? [], removing: removedExcludes)
        try change("dumps", from: set.dumps, adding: settings.words["dumps"] ?? [], removing: [])
        try change("tags", from: set.tags, adding: settings.words["tags"] ?? [], removing: [])
        return changes
    }
}

/// `quloud sets remove`
struct RemoveSetCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let sets = try session.existingNode().configuration.backups
        let removed = ConfiguredSet(sets[try sets.index(named: name)])
        let edited = try await session.edit { edit in
            let index = try edit.before(session.paths).backups.index(named: name)
            try edit.remove(ConfigurationKey.backup, at: index)
        }
        try session.conclude(
            removed, text: "removed the backup set \(name), and kept its snapshots; \(edited.effect)", nil)
    }
}

/// `quloud sets password`
struct DumpPasswordCommand: Command {
    var url: String

    func run(_ session: Session) async throws {
        guard let source = try? DumpSource(url) else {
            throw UsageError(
                "that is not the URL of a database",
                hint: "use the form postgresql://USER@HOST/NAME, without the password")
        }
        let password = try session.secretLine(prompt: "password for \(source.login): ")
        let configuration = try session.existingNode().configuration
        try QuloudNode.save(password: password, for: source, in: configuration)
        // A running node then saves it for a recovery at once.
        if configuration.owner.savesDatabasePasswords { try await session.reload() }
        session.output.note("\(password.isEmpty ? "removed" : "saved") the password for \(source.login)")
    }
}

extension [Configuration.Backup] {
    func index(named name: String) throws(Failure) -> Int {
        if let index = firstIndex(where: { $0.name == name }) { return index }
        let nearest = Suggestion.nearest(to: name, among: map(\.name))
        throw Failure(
            .notFound, "there is no backup set named \(name)",
            hint: nearest.map { "did you mean \($0)?" } ?? "run `quloud sets` to list the backup sets")
    }
}

extension [String] {
    /// Strings that differ in Unicode normalisation are equal, but name different folders.
    fileprivate func hasExactly(_ text: String) -> Bool { contains { $0.utf8.elementsEqual(text.utf8) } }
}

extension Session {
    fileprivate func absolute(_ path: String) -> String {
        String(decoding: absolute(RawText(path)).bytes, as: UTF8.self)
    }

    /// Made absolute. A mistyped path would only show at the first backup, which may run unwatched.
    fileprivate func existing(_ paths: [String]) throws(Failure) -> [String] {
        let all = paths.map { absolute($0) }
        if let device = all.first(where: { BlockDevice(RawText($0)) != nil }) {
            throw Failure(
                .usage, "\(device) is a block device, which a backup set cannot contain",
                hint: "save it with `sudo quloud backup \(Wording.argument(device))`, for example from a timer")
        }
        guard let missing = all.first(where: { !FileAccess.exists($0) }) else { return all }
        throw Failure(
            .notFound, "\(missing) does not exist, or is not accessible",
            hint: "check the path, or mount its disk first")
    }

    /// With its next time, which shows how it was understood.
    private static func explained(_ text: String) -> String {
        guard let schedule = try? Schedule(text) else { return text }
        let time = TimeText.current
        return
            "\(text) (for example \(time.date(schedule.next(after: Timestamp(milliseconds: time.now)).milliseconds)))"
    }

    func show(_ name: String, _ verb: String, _ edited: Edited) throws {
        let set = ConfiguredSet(edited.configuration.backups[try edited.configuration.backups.index(named: name)])
        var facts = Facts()
        facts.add("paths", set.paths.joined(separator: ", "))
        if !set.excludes.isEmpty { facts.add("excludes", set.excludes.joined(separator: ", ")) }
        facts.add(
            "schedule", set.schedule.map(Self.explained) ?? "manual; run `quloud backup \(Wording.argument(name))`")
        if set.isSuspended == true { facts.add("suspended", "until `quloud sets resume \(Wording.argument(name))`") }
        if let to = set.to { facts.add("to", to.joined(separator: ", ")) }
        for key in ConfigurationKey.backupKeys.sorted(by: { $0.shown.name < $1.shown.name }) {
            if let value = set.options[key.name] { facts.add(key.shown.name, value) }
        }
        facts.add("keep", set.keep ?? "all snapshots")
        try conclude(set, text: "\(verb) the backup set \(name); \(edited.effect)\n\(facts.text)", nil)
    }
}
