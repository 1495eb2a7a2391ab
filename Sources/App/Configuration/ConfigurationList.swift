/// A section that may stand several times, in double brackets: each time for one more of its kind.
package struct ConfigurationList: Sendable {
    package let section: String
    package let keys: [ConfigurationKey]
    /// One or more sentences for the person who edits the file.
    package let documentation: String
    /// What the example file shows instead of the defaults.
    let example: [String: ConfigurationValue]
    /// Names of tables within it, each with an example of how it is written.
    let tables: [String: String]
    /// Adds one, and returns its place.
    let append: @Sendable (inout Configuration) -> Int
    /// Has the keys mean the last one while something is done.
    let change: @Sendable (inout Configuration, (inout Configuration) -> Void) -> Void

    /// - Parameters:
    ///   - all: where they are kept.
    ///   - one: what the keys read and write.
    init<Element: Sendable>(
        _ section: String, _ keys: [ConfigurationKey], all: SettingPath<[Element]>, one: SettingPath<Element>,
        new: Element, example: [String: ConfigurationValue], tables: [String: String] = [:], _ documentation: String
    ) {
        (self.section, self.keys, self.documentation) = (section, keys, documentation)
        (self.example, self.tables) = (example, tables)
        append = {
            $0[keyPath: all].append(new)
            return $0[keyPath: all].count - 1
        }
        change = { configuration, body in
            guard let last = configuration[keyPath: all].popLast() else { return }
            configuration[keyPath: one] = last
            body(&configuration)
            configuration[keyPath: all].append(configuration[keyPath: one])
            configuration[keyPath: one] = new
        }
    }

    /// In the order of the example file.
    package static let all: [ConfigurationList] = [
        ConfigurationList(
            ConfigurationKey.backup, ConfigurationKey.backupKeys, all: \.backups, one: \.backup,
            new: Configuration.Backup(), example: ConfigurationKey.backupExample,
            tables: ["keep": "keep = { daily = 7, monthly = 12 }"],
            """
            A backup set: paths that are backed up together, with a name and a schedule. Uncomment the lines below, \
            and add as many sets as you need. Most sets need only name, paths, schedule and a retention policy (keep).
            """
        ),
        ConfigurationList(
            ConfigurationKey.notify, ConfigurationKey.notifyKeys, all: \.notifies, one: \.notify,
            new: Configuration.Notify(), example: ConfigurationKey.notifyExample,
            """
            A notification channel, which reports when a problem begins and ends. Add as many as you need, each with \
            one of command, mail, webhook, ntfy, gotify or ping. Test them with `quloud notify test`.
            """
        ),
        ConfigurationList(
            ConfigurationKey.store, ConfigurationKey.storeKeys, all: \.stores, one: \.store,
            new: Configuration.Store(), example: ConfigurationKey.storeExample,
            """
            An own disk or bucket, which gets a complete replica of the backups. `quloud stores add` creates the store \
            and writes this section.
            """
        ),
    ]

    static func named(_ section: String) -> ConfigurationList? { all.first { $0.section == section } }
}
