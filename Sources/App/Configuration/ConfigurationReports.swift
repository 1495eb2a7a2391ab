import QuloudServices

/// The value of one key.
package struct SettingReport: Encodable, Sendable {
    /// Section and name, such as "owner.quorum". A key that has two names is given under the older one.
    package let key: String
    /// The value as it would be written in node.toml.
    package let toml: String
    /// The value without quotes; for a list, each element.
    package let values: [String]

    package init(_ key: ConfigurationKey, in configuration: Configuration) {
        let value = key.read(configuration)
        self.key = key.path
        toml = key.text(value)
        switch (key.kind, value) {
        case (.bytes, .number(let bytes)): values = [ByteSize.text(bytes)]
        case (_, .duration(let duration)): values = [key.spelling(of: duration)]
        case (_, .text(let text)): values = [text]
        case (_, .list(let list)): values = list
        default: values = [toml]
        }
    }
}

/// A configuration without errors.
package struct ConfigurationCheckReport: Encodable, Sendable {
    package let file: String
    /// Values that are valid, but may be mistakes.
    package let warnings: [String]

    package init(_ loaded: LoadedConfiguration) {
        (file, warnings) = (loaded.file ?? "", loaded.configuration.warnings.map(\.description))
    }
}

/// A backup set as it is configured.
package struct ConfiguredSet: Encodable, Sendable {
    package let name: String
    package let paths: [String]
    /// Missing if the set is only backed up manually.
    package let schedule: String?
    /// True if its schedule is suspended; otherwise missing.
    package let isSuspended: Bool?
    /// The names of its stores, and "@members" for the network. Missing if the set goes everywhere.
    package let to: [String]?
    package let excludes: [String]
    /// The retention policy in words; missing if all snapshots are kept.
    package let keep: String?
    /// The set's other keys that differ from their defaults, with their values in TOML.
    package let options: [String: String]

    package init(_ set: Configuration.Backup) {
        let one = Configuration(backup: set)
        let others = ConfigurationKey.backupKeys.filter { key in
            !["name", "paths", "schedule", "excludes", "to", "suspended"].contains(key.name)
                && !key.name.hasPrefix("keep.")
                && key.read(one) != key.defaultValue
        }
        options = Dictionary(uniqueKeysWithValues: others.map { ($0.name, $0.text($0.read(one))) })
        (name, paths, excludes) = (set.name, set.paths, set.excludes)
        (isSuspended, to) = (set.isSuspended ? true : nil, set.to.isEmpty ? nil : set.to)
        (schedule, keep) = (set.schedule.isEmpty ? nil : set.schedule, set.keep.text)
    }
}

/// A notification channel as it is configured.
package struct ConfiguredChannel: Encodable, Sendable {
    package let name: String
    /// "mail", "ntfy", "gotify", "webhook", "ping" or "command".
    package let kind: String
    /// The address, URL or command.
    package let target: String
    /// What is reported.
    package let on: [String]

    package init(_ notify: Configuration.Notify) {
        (name, on) = (notify.title, notify.on)
        (kind, target) = notify.ways.first ?? ("", "")
    }
}
