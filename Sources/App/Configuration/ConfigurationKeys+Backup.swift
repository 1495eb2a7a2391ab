import QuloudServices

extension ConfigurationKey {
    /// The keys of a `[[backup]]`.
    package static let backupKeys: [ConfigurationKey] = [
        .text(
            backup, "name", \.backup.name,
            "The set's name, as in `quloud backup NAME` and `quloud restore NAME@latest`.",
            check: ConfigurationCheck.setName),
        .paths(backup, "paths", \.backup.paths, "The folders and files to back up."),
        .text(
            backup, "schedule", \.backup.schedule,
            """
            When the running node backs up the set: \(Schedule.example), or the five fields of a crontab line. After \
            missed runs, the node runs one backup to catch up. If empty, the set is only backed up manually.
            """,
            check: ConfigurationCheck.schedule),
        .flag(
            backup, "suspended", \.backup.isSuspended,
            "Whether the set's schedule is suspended. Its snapshots stay, and status says that it is suspended."),
        .list(
            backup, "to", \.backup.to,
            """
            Where the set's files go: names of stores, and "@members" for the network, such as ["usb", "@members"]. \
            Without this key, they go everywhere.
            """,
            check: { $0.isEmpty ? "is not a destination; use the name of a store, or \"@members\"" : nil }),
        .list(
            backup, "former_names", \.backup.formerNames,
            "Snapshots of sets with these names become this set's. `quloud sets rename` sets it.",
            check: ConfigurationCheck.setName),
        .list(
            backup, "excludes", \.backup.excludes,
            "Patterns to exclude in addition to [owner] excludes, in the same syntax.",
            check: ConfigurationCheck.pattern),
        .path(backup, "exclude_file", \.backup.excludeFile, "A file with more exclude patterns, one per line."),
        .flag(
            backup, "exclude_ignore_case", \.backup.excludeIgnoreCase,
            "Whether excludes and exclude_file ignore letter case."),
        .flag(
            backup, "exclude_caches", \.backup.excludeCaches,
            "Whether to exclude the contents of folders that contain a CACHEDIR.TAG file."),
        .bytes(
            backup, "exclude_larger_than", \.backup.excludeLargerThan, in: 0...1 << 60,
            "Exclude files larger than this. 0 means no limit."),
        .flag(
            backup, "one_file_system", \.backup.oneFileSystem,
            "Whether to skip other file systems mounted inside a backed-up folder."),
        .flag(
            backup, "databases", \.backup.databases,
            """
            Whether to copy SQLite databases between transactions, so that the backup is consistent even if they are \
            in use. If false, they are read like any other file.
            """
        ),
        .list(
            backup, "dumps", \.backup.dumps,
            """
            Databases to dump into the snapshot, such as "postgresql://quloud@/shop" for the local server or \
            "mariadb://backup@db.example:3306/wiki". Set a password with `quloud sets password`.
            """,
            check: ConfigurationCheck.dumpSource),
        .paths(
            backup, "read_from", \.backup.readFrom,
            "Where each of the paths is read, in the same order, such as in a ZFS snapshot. The backup keeps the names in paths."
        ),
        .flag(
            backup, "btrfs_snapshot", \.backup.btrfsSnapshot,
            "Whether to read the folders from a temporary btrfs snapshot."),
        .flag(
            backup, "ignore_inode", \.backup.ignoreInode,
            "Whether size and modification time alone tell that a file is unchanged. For pools such as mergerfs."),
        .list(backup, "tags", \.backup.tags, "Tags to add to the set's snapshots.", check: ConfigurationCheck.setName),
        .text(
            backup, "vault", \.backup.vault, "The vault whose keys encrypt the set; see `quloud help key`.",
            check: ConfigurationCheck.label
        ),
        .number(
            backup, "quorum", \.backup.quorum, in: 0...8,
            "The set's replication factor, up to 8. It applies only if it is higher than [owner] replicas."
        ),
        .text(
            backup, "pieces", \.backup.pieces,
            """
            Erasure coding for this set, as in [owner] pieces, or "none" for full replicas. If empty, [owner] pieces \
            applies.
            """,
            check: ConfigurationCheck.pieces),
        .text(
            backup, "before", \.backup.before,
            """
            A shell command to run before each backup, for example to dump a database. If it fails, nothing is backed \
            up. QULOUD_SET contains the set's name.
            """
        ),
        .text(
            backup, "after", \.backup.after,
            """
            A shell command to run after each backup, even a failed one. It gets QULOUD_SET, QULOUD_SNAPSHOT and \
            QULOUD_RESULT, which is "protected", "partly", "failed", or "paused" if it will go on later.
            """
        ),
        .duration(
            backup, "command_timeout", \.backup.commandTimeout, in: .seconds(1)...(.seconds(7 * 86_400)),
            "The timeout for each of the before and after commands: 1s to 7d."),
        .rates(
            backup, "up", \.backup.up,
            "An upload rate limit for this set, in addition to [limits] up and in the same format."),
        keep(
            "last", \.backup.keep.last,
            """
            Keep the newest N snapshots. The keep.* keys form the retention policy, which is applied after each \
            backup. Without any of them, all snapshots are kept.
            """
        ),
        keep(
            "hourly", \.backup.keep.hourly, "Keep the newest snapshot of each of the last N hours that have one."),
        keep("daily", \.backup.keep.daily, "Keep the newest snapshot of each of the last N days that have one."),
        keep(
            "weekly", \.backup.keep.weekly, "Keep the newest snapshot of each of the last N weeks that have one."),
        keep(
            "monthly", \.backup.keep.monthly,
            "Keep the newest snapshot of each of the last N months that have one."),
        keep(
            "yearly", \.backup.keep.yearly, "Keep the newest snapshot of each of the last N years that have one."),
        keepWithin,
        .list(
            backup, "keep.tags", \.backup.keep.tags, "Keep all snapshots that have one of these tags.",
            check: ConfigurationCheck.setName),
    ]

    /// What the example file shows instead of the defaults.
    static let backupExample: [String: ConfigurationValue] = [
        "name": .text("documents"), "paths": .list(["~/Documents", "~/Pictures"]), "schedule": .text("daily 02:30"),
        "to": .list(["usb", "@members"]),
        "keep.daily": .number(7), "keep.weekly": .number(4), "keep.monthly": .number(12),
    ]

    package static let backup = "backup"

    /// Text rather than a duration, because the spelling matters: "6m" is minutes here and months in restic and borg.
    private static let keepWithin = Self(
        section: backup, name: "keep.within", kind: .text(check: complaint(aboutKeepingWithin:)),
        documentation:
            """
            Keep all snapshots made within this time of the newest one, such as "90min", "48h", "14d", "8w", "6mo" or \
            "1y". A month is 30 days. "6m" could mean minutes or months, so a policy that uses it forgets nothing.
            """
    ) {
        let text = DurationText.text($0.backup.keep.within)
        // An ambiguous value stays ambiguous when it is written and read again.
        return .text(text.hasSuffix("m") && $0.backup.keep.ambiguity == nil ? text + "in" : text)
    } write: { configuration, value in
        guard case .text(let text) = value, let within = try? DurationText.read(text) else { return }
        configuration.backup.keep.within = within
        configuration.backup.keep.ambiguity = DurationText.ambiguity(of: text).map { "keep.within = " + $0 }
    }

    private static func complaint(aboutKeepingWithin text: String) -> String? {
        ConfigurationCheck.complaint { () throws(InputProblem) in
            guard try DurationText.read(text) > .seconds(100 * 366 * 86_400) else { return }
            throw InputProblem("is out of range; use 0s to 36600d")
        }
    }

    private static func keep(_ name: String, _ path: SettingPath<Int>, _ documentation: String) -> Self {
        number(backup, "keep.\(name)", path, in: 0...100_000, documentation)
    }
}
