import QuloudCore

/// What a lost machine changed between two versions of its saved settings, weighed against what its successor has made
/// of the older one. A key, set, channel or store takes all of its changes or none.
package struct SettingsMerge: Sendable {
    /// One key, or one `[[backup]]`, `[[notify]]` or `[[store]]`.
    package struct Part: Sendable {
        package let id: String
        /// For messages, such as "set photos".
        package let title: String
        package let section: String
        /// Its position among the sections of its kind; nil for a single key.
        let index: Int?
        /// In TOML, by the paths of their keys. Defaults are left out.
        package let values: [String: String]
        /// Those that are shell commands, as they are run.
        let commands: [String: String]
        /// The ids that a set had under its former names.
        fileprivate var formerIDs: [String] = []

        /// The paths of the keys in which the two differ, apart from a set's names.
        package func keys(differingFrom other: Part?) -> Set<String> {
            let all = Set(values.keys).union(other.map { Array($0.values.keys) } ?? [])
            return all.filter { values[$0] != other?.values[$0] }.subtracting(["backup.name", "backup.former_names"])
        }

        fileprivate init(
            id: String, title: String, index: Int?, _ values: [(key: ConfigurationKey, value: ConfigurationValue)]
        ) {
            (self.id, self.title, self.index) = (id, title, index)
            section = values.first?.key.section ?? ""
            self.values = values.reduce(into: [:]) { $0[$1.key.path] = $1.key.text($1.value) }
            commands = values.reduce(into: [:]) { commands, one in
                guard SettingsMerge.commandKeys.contains(one.key.path), case .text(let text) = one.value else { return }
                commands[one.key.path] = text
            }
        }
    }

    package struct Change: Sendable {
        /// As the newer settings have it; if they have none, as this machine has it.
        package let part: Part
        /// Nil where this machine lacks it.
        package let own: Part?
        package let isRemoval: Bool
        /// The paths of the keys that take the newer value. For a removal, those that no successor has kept.
        package let keys: Set<String>
        /// Shell commands that this machine does not run yet.
        package var commands: [String] { isRemoval ? [] : keys.sorted().compactMap { part.commands[$0] } }
    }

    package private(set) var changes: [Change] = []
    /// Changes that would undo a choice which was made on this machine.
    package private(set) var conflicts: [Change] = []

    static let commandKeys: Set = [
        "backup.before", "backup.after", "notify.command", "holder.when_missed", "limits.only_if",
    ]
    /// This machine knows best what a store is called here, and how to reach it.
    private static let localKeys: Set = [
        "store.name", "store.place", "store.endpoint", "store.region", "store.credentials_file",
    ]

    /// - Parameter copies: files that the recovery has written. A key that names one still has its saved value.
    package init(from older: PortableSettings, to newer: PortableSettings, own: Configuration, copies: Set<String>) {
        let (before, after, here) = (Self.parts(of: older), Self.parts(of: newer), Self.parts(of: own))
        let copies = Set(copies.map(TOMLText.quote))
        var seen: Set<String> = []
        for id in (after + before).map(\.id) where seen.insert(id).inserted {
            let (old, new, mine) = (before[id: id], after[id: id], here[id: id])
            guard old?.values != new?.values, mine?.values != new?.values, let part = new ?? mine else { continue }
            func isUntouched(_ key: String) -> Bool {
                mine?.values[key] == old?.values[key] || mine?.values[key].map(copies.contains) == true
            }
            let all = Set([old, new, mine].flatMap { $0.map { Array($0.values.keys) } ?? [] })
            guard new != nil else {
                // A store may have the only replica of something, and a set may only be unknown to this version.
                let isSafe = part.section != "store" && newer.skipped.isEmpty && all.allSatisfy(isUntouched)
                let keys = part.keys(differingFrom: after[knownAs: id])
                add(Change(part: part, own: mine, isRemoval: true, keys: keys), isSafe: isSafe)
                continue
            }
            let keys = all.filter { key in
                let differs = old?.values[key] != part.values[key] && mine?.values[key] != part.values[key]
                return differs && (isUntouched(key) || !Self.localKeys.contains(key))
            }
            guard !keys.isEmpty else { continue }
            let wasRemovedHere = old != nil && mine == nil
            add(
                Change(part: part, own: mine, isRemoval: false, keys: keys),
                isSafe: !wasRemovedHere && keys.allSatisfy(isUntouched))
        }
    }

    package mutating func treatAllAsConflicts() { (conflicts, changes) = (conflicts + changes, []) }

    private mutating func add(_ change: Change, isSafe: Bool) {
        if isSafe { changes.append(change) } else { conflicts.append(change) }
    }

    package static func id(ofSet name: String) -> String { "set \(name) 0" }

    package static func parts(of configuration: Configuration) -> [Part] {
        parts(of: PortableSettings(configuration), stores: configuration.stores)
    }

    package static func parts(of settings: PortableSettings, stores: [Configuration.Store]? = nil) -> [Part] {
        var parts = settings.values.map { Part(id: $0.key.path, title: $0.key.shown.title, index: nil, [$0]) }
        func add(_ one: Configuration, _ keys: [ConfigurationKey], at index: Int, title: String, id: String? = nil) {
            // Channels need not have names.
            let namesakes = parts.count { $0.title == title }
            let values = PortableSettings.changed(keys, in: one)
            parts.append(Part(id: id ?? "\(title) \(namesakes)", title: title, index: index, values))
        }
        for (index, set) in settings.backups.enumerated() {
            add(
                Configuration(backup: set), ConfigurationKey.backupKeys, at: index, title: "set \(set.name)",
                id: id(ofSet: set.name))
            parts[parts.count - 1].formerIDs = set.formerNames.map(id(ofSet:))
        }
        for (index, channel) in settings.notifies.enumerated() {
            add(
                Configuration(notify: channel), ConfigurationKey.notifyKeys, at: index,
                title: "channel \(channel.title)")
        }
        for (index, store) in (stores ?? settings.stores).enumerated() {
            add(
                Configuration(store: store), ConfigurationKey.storeKeys, at: index, title: "store \(store.name)",
                id: store.id)
        }
        return parts
    }
}

extension [SettingsMerge.Part] {
    package subscript(id id: String) -> Element? { first { $0.id == id } }

    /// Also finds a set that has been renamed since.
    package subscript(knownAs id: String) -> Element? { self[id: id] ?? first { $0.formerIDs.contains(id) } }
}

extension ConfigurationEdit {
    /// Positions refer to the file as it was, so sections go and come last.
    package mutating func apply(_ changes: [SettingsMerge.Change]) throws {
        let known =
            ConfigurationKey.all + ConfigurationKey.backupKeys + ConfigurationKey.notifyKeys
            + ConfigurationKey.storeKeys
        func keys(_ paths: some Sequence<String>) -> [ConfigurationKey] {
            var left = Set(paths)
            return known.filter { left.remove($0.path) != nil }
        }
        var (removed, added): ([(section: String, index: Int)], [SettingsMerge.Part]) = ([], [])
        for change in changes {
            let part = change.part
            if change.isRemoval, let index = part.index {
                removed.append((part.section, index))
            } else if change.isRemoval {
                for key in keys(part.values.keys) { try set(key, to: nil) }
            } else if change.own == nil, part.index != nil {
                added.append(part)
            } else {
                for key in keys(change.keys) { try set(key, at: change.own?.index, to: part.values[key.path]) }
            }
        }
        for (section, index) in removed.sorted(by: { $0.index > $1.index }) { try remove(section, at: index) }
        for part in added { append(keys(part.values.keys).map { (key: $0, toml: part.values[$0.path] ?? "") }) }
    }
}
