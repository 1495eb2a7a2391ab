import QuloudServices
import QuloudSystem

extension ConfigurationKey {
    /// The keys of a `[[backup]]`.
    package static let backupKeys: [ConfigurationKey] = [
        .text(
            backup, "name", \.backup.name, "What to call the set: quloud backup NAME, quloud restore NAME@latest.",
            check: ConfigurationCheck.setName),
        .paths(backup, "paths", \.backup.paths, "The folders and files to back up."),
        .text(
            backup, "schedule", \.backup.schedule,
            """
            When the running node backs it up by itself: \(Schedule.example), or the five fields of crontab. What was missed is made \
            up for once. Empty: only when you ask.
            """, check: ConfigurationCheck.schedule),
        .list(
            backup, "excludes", \.backup.excludes, "What to leave out, besides [owner] excludes. The same patterns.",
            check: ConfigurationCheck.pattern),
        .path(backup, "exclude_file", \.backup.excludeFile, "A file with more patterns, one in each line."),
        .flag(
            backup, "exclude_caches", \.backup.excludeCaches,
            "Whether to leave out what lies in folders with a CACHEDIR.TAG."),
        .bytes(
            backup, "exclude_larger_than", \.backup.excludeLargerThan, in: 0...1 << 60,
            "Leaves out files that are larger. 0: none."),
        .flag(backup, "one_file_system", \.backup.oneFileSystem, "Whether to skip what is mounted inside a folder."),
        .flag(
            backup, "databases", \.backup.databases,
            """
            Whether SQLite databases are copied between two of their writers' transactions, so that they open after a restore. They may be in \
            use. false: read like any file.
            """),
        .list(backup, "tags", \.backup.tags, "Words that its snapshots carry.", check: ConfigurationCheck.setName),
        .text(
            backup, "vault", \.backup.vault, "Which keys seal it: see quloud help key.", check: ConfigurationCheck.label
        ),
        .number(
            backup, "quorum", \.backup.quorum, in: 0...8,
            "How many distinct holders keep each chunk of it, where that is to be more than [owner] quorum says: up to 8."
        ),
        .text(
            backup, "pieces", \.backup.pieces,
            "The same as [owner] pieces, for this set; \"none\" for copies. Empty: as that says.",
            check: ConfigurationCheck.pieces),
        .text(
            backup, "before", \.backup.before,
            """
            A shell command that runs before each backup, such as one that dumps a database. If it fails, nothing is backed up. It \
            knows QULOUD_SET.
            """),
        .text(
            backup, "after", \.backup.after,
            "One that runs after each, also after a failure. QULOUD_RESULT is \"protected\", \"partly\" or \"failed\"."),
        .duration(
            backup, "command_timeout", \.backup.commandTimeout, in: .seconds(1)...(.seconds(7 * 86_400)),
            "How long each of these commands may take: 1s to 7d."),
        .rates(backup, "up", \.backup.up, "How fast its backups may send, besides what [limits] up allows. The same."),
        keep(
            "last", \.backup.keep.last,
            "Which snapshots stay when a backup is done; with nothing said, all. The last so many."),
        keep("hourly", \.backup.keep.hourly, "The newest of each of the last so many hours that have one."),
        keep("daily", \.backup.keep.daily, "The same for days."),
        keep("weekly", \.backup.keep.weekly, "The same for weeks."),
        keep("monthly", \.backup.keep.monthly, "The same for months."),
        keep("yearly", \.backup.keep.yearly, "The same for years."),
        keepWithin,
        .list(
            backup, "keep.tags", \.backup.keep.tags, "All with one of these tags.", check: ConfigurationCheck.setName),
    ]

    /// What the example file shows instead of the defaults.
    static let backupExample: [String: ConfigurationValue] = [
        "name": .text("documents"), "paths": .list(["~/Documents", "~/Pictures"]), "schedule": .text("daily 02:30"),
        "keep.daily": .number(7), "keep.weekly": .number(4), "keep.monthly": .number(12),
    ]

    package static let backup = "backup"

    /// Text rather than a duration, because the spelling matters: "6m" is minutes here and months in restic and borg.
    private static let keepWithin = Self(
        section: backup, name: "keep.within", kind: .text(check: complaint(aboutKeepingWithin:)),
        documentation: """
            All that are at most this much older than the newest: "90min", "48h", "14d", "8w", "6mo" or "1y". A month \
            has 30 days. "6m" could mean minutes or months, so a policy with it forgets nothing.
            """
    ) {
        let text = DurationText.text($0.backup.keep.within)
        // An ambiguous value stays ambiguous when it is written and read again.
        return .text(text.hasSuffix("m") && $0.backup.keep.ambiguity == nil ? text + "in" : text)
    } write: { configuration, value in
        guard case .text(let text) = value, let within = DurationText.parse(text) else { return }
        configuration.backup.keep.within = within
        configuration.backup.keep.ambiguity = DurationText.ambiguity(of: text).map { "keep.within = " + $0 }
    }

    private static func complaint(aboutKeepingWithin text: String) -> String? {
        guard let within = DurationText.parse(text) else { return "is not a duration; write for example \"30d\"" }
        return within <= .seconds(100 * 366 * 86_400) ? nil : "is out of range; allowed are 0s to 36600d"
    }

    private static func keep(_ name: String, _ path: SettingPath<Int>, _ documentation: String) -> Self {
        number(backup, "keep.\(name)", path, in: 0...100_000, documentation)
    }
}
