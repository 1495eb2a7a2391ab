import QuloudCore
import QuloudEventLogs
import QuloudServices

extension ConfigurationKey {
    /// Every key there is, in the order of the example file.
    package static let all: [ConfigurationKey] =
        nodeKeys + fabricKeys + brokerKeys + linkKeys + holderKeys + bucketKeys + strangerKeys + ownerKeys + auditKeys
        + limitKeys
        + pageKeys
        + logKeys + searchKeys + workerKeys + tableKeys

    /// The key with the path `section.name`.
    package static func named(_ path: String) -> ConfigurationKey? { byPath[path] }

    private static let byPath = Dictionary(uniqueKeysWithValues: all.map { ($0.path, $0) })

    /// The sections in the order of the example file, each with what it is about.
    package static let sections: [(name: String, documentation: String)] = [
        ("node", "General settings."),
        ("fabric", "The connection to the network. All nodes use one broker, a NATS server with JetStream."),
        ("broker", "The embedded broker. A co-host uses only server, memory_max and store_max."),
        ("links", "Direct links, over which members exchange data without the broker. Requires invitations."),
        ("holder", "The holder role: storing encrypted chunks for members."),
        ("strangers", "Open networks, which anybody can join with a link; see `quloud help strangers`."),
        ("owner", "The owner role: backing up this machine's folders."),
        ("audit", "Audits, in which holders prove that they still store every byte."),
        ("heal", "Repair: replacing lost replicas."),
        ("drill", "Drills, which test that files can be restored."),
        ("limits", "Limits on bandwidth, CPU, disk use and background work."),
        ("page", "The web UI. `quloud page` prints its address."),
        (
            "log",
            "The daemon log on standard error (level, format), and event logs (the other keys; see `quloud help log`)."
        ),
        ("search", "The models of `quloud vault index` and `quloud vault ask`. All are optional."),
        ("worker", "Running attested jobs for other members; see `quloud help worker`."),
        ("attestation", "Approving workers for your own vaults."),
        ("tables", "Computing on the encrypted tables of other members."),
        ("bfv", "The optional engine for encrypted tables and PIN challenges."),
    ]

    private static let nodeKeys: [ConfigurationKey] = [
        .path(
            "node", "data_dir", \.node.dataDirectory,
            """
            The data directory, which holds keys, databases and stored blobs. For root, the default is /var/lib/quloud.
            """
        ),
        .text(
            "node", "name", \.node.name,
            """
            What snapshots and notifications call this machine, and what members call it if it hosts the broker. \
            Empty means its host name.
            """,
            check: ConfigurationCheck.hookName),
        .text(
            "node", "label", \.node.label,
            """
            The node's failure domain, such as a site or a power circuit. Owners spread the replicas of a chunk over \
            different labels, and choose holders with their own label last. At most 64 bytes of UTF-8; empty means no \
            label.
            """,
            check: ConfigurationCheck.label),
        .text(
            "node", "region", \.node.region,
            "The node's approximate location, shown to owners that store data on it. At most 64 bytes.",
            check: ConfigurationCheck.label),
        .text(
            "node", "daily_hour", \.node.dailyHour,
            """
            When the hour for routine audits, renewals and scrubbing begins, in local time, so that disks can sleep for \
            the rest of the day. Use the same moment on all nodes of a network: across time zones, write "02:00 UTC". \
            "off" spreads the work over the day.
            """,
            check: {
                DailyHour.isOff($0) || DailyHour($0) != nil
                    ? nil : "is not a time of day; write for example \"02:00\", or \"off\""
            }),
    ]

    private static let holderKeys: [ConfigurationKey] = [
        .flag("holder", "enabled", \.holder.enabled, "Whether the node stores encrypted chunks for members."),
        .bytes(
            "holder", "capacity", \.holder.capacity, in: 0...1 << 60,
            "The maximum space for members' chunks: 0 to 1048576 TiB."),
        .bytes(
            "holder", "reserve_free", \.holder.reserveFree, in: 0...1 << 50,
            "The node refuses new chunks that would leave less than this much free disk space: 0 to 1024 TiB."),
        .bytes(
            "holder", "grant", \.holder.grant, in: 0...1 << 60,
            """
            The default quota for each member. `quloud quota` sets individual quotas. 0 means no limit other than \
            capacity.
            """
        ),
        .path(
            "holder", "blob_dir", \.holder.blobDirectory,
            "The folder for stored blobs. If empty, the folder \"blobs\" in data_dir."
        ),
        .duration(
            "holder", "trash", \.holder.trash, in: .seconds(0)...(.seconds(365 * 86_400)),
            "How long a released chunk stays in the trash before it is deleted: 0s to 365d."),
        .text(
            "holder", "when_missed", \.holder.whenMissed,
            """
            A shell command to run when a member has been offline for longer than its [owner] missed_after. \
            QULOUD_FRIEND contains the member's name, and QULOUD_SILENT_DAYS the number of days. `quloud status` \
            reports the member even without a command.
            """
        ),
        .flag(
            "holder", "witness", \.holder.witness,
            """
            Whether the node acts as a witness: it cosigns the latest state of other members' custody logs, so that a \
            rewritten history is detected. This uses almost no resources.
            """
        ),
        .flag(
            "holder", "trustee", \.holder.trustee,
            """
            Whether the node acts as a trustee: it stores parts of other members' vault keys and discloses them to the \
            readers that those members name. If a key needs several parts, one alone reveals nothing. See \
            `quloud help vault`.
            """
        ),
        .duration(
            "holder", "scrub_within", \.holder.scrubWithin, in: .seconds(3600)...(.seconds(3650 * 86_400)),
            "The node reads back and verifies every stored blob once in this period: 1h to 3650d."),
        .bytes(
            "holder", "audit_rate", \.holder.auditRate, in: 0...1 << 40,
            """
            The maximum disk read rate for answering audits, per second, such as "20 MiB". A limit frees a slow disk \
            for other work; audits take longer, but still cover everything. 0 means unlimited.
            """
        ),
        .flag(
            "holder", "allow_unsafe_filesystem", \.holder.allowUnsafeFilesystem,
            """
            Whether to allow a file system that may lose synced data (NFS, SMB, tmpfs, overlay). The node could then \
            acknowledge chunks that it has not safely stored.
            """
        ),
    ]

    private static let ownerKeys: [ConfigurationKey] = [
        .flag("owner", "enabled", \.owner.enabled, "Whether the node backs up this machine's folders."),
        .path(
            "owner", "passphrase_file", \.owner.passphraseFile,
            """
            A file containing the passphrase for owner.key, if you set one with `quloud key passphrase`. Mode 0600. If \
            empty, the node uses the systemd credential quloud.passphrase or prompts on the terminal.
            """
        ),
        .number(
            "owner", "quorum", \.owner.quorum, in: 1...8,
            """
            The replication factor: how many different holders store each chunk, 1 to 8. On a node with an own store, \
            3 means one replica for each other member, up to three.
            """),
        .text(
            "owner", "pieces", \.owner.pieces,
            """
            Erasure coding for new data. "4 of 8" splits each chunk into pieces for 8 holders, any 4 of which can \
            rebuild it. That uses twice the data's size, and survives more lost holders than three full replicas do. \
            `quloud plan` compares the options. "1 of 3" stores three replicas that all differ, so that a holder \
            cannot pass audits with another holder's replica. If empty, the node stores full replicas; see replicas.
            """,
            check: ConfigurationCheck.pieces),
        .duration(
            "owner", "lease", \.owner.lease, in: .seconds(86_400)...(.seconds(3650 * 86_400)),
            """
            How long holders promise to store a chunk: 1d to 3650d. The node renews the lease as long as it needs the \
            chunk.
            """
        ),
        .duration(
            "owner", "guard", \.owner.guardFor, in: .zero...(.seconds(365 * 86_400)),
            """
            The deletion lock: how long holders refuse to delete a chunk after it was stored or renewed, 0s to 365d. \
            An attacker who controls this machine cannot erase its backups any sooner, but pruned data also uses space \
            for that long.
            """
        ),
        .duration(
            "owner", "missed_after", \.owner.missedAfter, in: .zero...(.seconds(366 * 86_400)),
            """
            Holders raise an alarm if this node is offline for this long, in case it has failed unnoticed: 0s to 366d. \
            0s disables the alarm.
            """
        ),
        .duration(
            "owner", "rotate_after", \.owner.rotateAfter, in: .zero...(.seconds(3660 * 86_400)),
            "Status reminds you to run `quloud key rotate` when a vault's keys are this old. 0s disables the reminder."),
        .flag(
            "owner", "save_bucket_keys", \.owner.savesBucketKeys,
            """
            Whether a recovery brings back the access keys of your buckets, and the logins of your rclone remotes. \
            Anybody with the recovery phrase and one replica could then erase those stores.
            """
        ),
        .flag(
            "owner", "save_database_passwords", \.owner.savesDatabasePasswords,
            """
            Whether a recovery brings back the passwords for dumps. Anybody with the recovery phrase and one replica \
            could then log in to those databases.
            """
        ),
        .choice(
            "owner", "chunking", \.owner.chunking,
            """
            How large files are split into chunks: "content" still deduplicates data that moves within a file; "fixed" \
            suits disk images and databases.
            """
        ),
        .number(
            "owner", "compression_level", \.owner.compressionLevel, in: 0...19,
            "The zstd compression level: 1 to 19, or 0 for no compression."
        ),
        .bytes(
            "owner", "memory_max", \.owner.memoryMax, in: 8 << 20...64 << 30,
            """
            The maximum amount of data in flight during a backup or restore: 8 MiB to 64 GiB. At the default value, a \
            backup with `pieces` over fast direct links may use up to four times as much. Any other value is a fixed \
            limit.
            """
        ),
        .duration(
            "owner", "checkpoint_interval", \.owner.checkpointInterval, in: .seconds(1)...(.seconds(86_400)),
            "How often a long backup saves its place and makes a partial snapshot: 1s to 1d."),
        .list(
            "owner", "excludes", \.owner.excludes,
            """
            Patterns to exclude from every backup, such as ["*.tmp", "node_modules/", "/build"]. They work like a \
            .gitignore in each backed-up folder: "/x" and "a/b" are anchored there, "**" matches across folders, "!" \
            re-includes, and the last match wins. A pattern that starts with "/" can also be an absolute path.
            """,
            check: ConfigurationCheck.pattern),
        .flag(
            "owner", "one_file_system", \.owner.oneFileSystem,
            "Whether to skip other file systems mounted inside a backed-up folder."),
        .duration(
            "owner", "read_timeout", \.owner.readTimeout, in: .seconds(1)...(.seconds(86_400)),
            """
            How long a backup waits for an unresponsive file system, such as a dead network mount, before it reports \
            the path and continues: 1s to 24h. Allow time for disks to spin up.
            """
        ),
        .flag(
            "owner", "read_only", \.owner.readOnly,
            """
            Whether this node only browses and restores the backups of another machine with the same recovery phrase. \
            Two machines that both back up with one phrase fork the history.
            """
        ),
    ]

    private static let auditKeys: [ConfigurationKey] = [
        .flag("audit", "automatic", \.audit.automatic, "Whether the running node audits holders automatically."),
        .duration(
            "audit", "cover_within", \.audit.coverWithin, in: .seconds(3600)...(.seconds(365 * 86_400)),
            "Every replica is audited at least once in this period: 1h to 365d."),
        .number(
            "audit", "sample_per_day", \.audit.samplePerDay, in: 0...1_000_000,
            """
            How many additional, randomly chosen replicas to audit each day: 0 to 1000000. A sample of 460 detects a \
            1 % loss with 99 % probability.
            """
        ),
        .duration(
            "audit", "retry_after", \.audit.retryAfter, in: .seconds(1)...(.seconds(7 * 86_400)),
            "How long to wait before retrying an unresponsive holder: 1s to 7d."),
        .duration(
            "audit", "grace", \.audit.grace, in: .seconds(1)...(.seconds(365 * 86_400)),
            "A holder that is unresponsive for longer than this is declared lost: 1s to 365d, and at least retry_after."
        ),
        .bytes(
            "audit", "batch_bytes", \.audit.batchBytes, in: 1 << 20...16 << 30,
            "The maximum amount of data that a holder reads for one audit request: 1 MiB to 16 GiB."),
        .flag("heal", "automatic", \.heal.automatic, "Whether the running node replaces lost replicas automatically."),
        .duration(
            "drill", "within", \.drill.within, in: .zero...(.seconds(3650 * 86_400)),
            """
            Every backup set gets a drill, a trial restore that compares some files, at least once in this period: \
            up to 3650d. The restored files are discarded. 0s disables drills.
            """
        ),
    ]

    private static let limitKeys: [ConfigurationKey] = [
        .rates(
            "limits", "up", \.limits.up,
            """
            The upload rate limit, for this node's data and other members' data, such as \(RateRule.example). In a \
            list, the first entry that matches the time of day applies. Empty means unlimited. On the broker host it \
            also covers what the broker relays beyond the LAN.
            """
        ),
        .rates("limits", "down", \.limits.down, "The download rate limit, in the same format as up."),
        .number(
            "limits", "nice", \.limits.nice, in: 0...19,
            "The node's CPU priority, as a nice value: 0 (normal) to 19 (lowest)."),
        .choice("limits", "disk", \.limits.disk, "The node's disk I/O priority: \"normal\", \"low\" or \"idle\"."),
        .text(
            "limits", "only_if", \.limits.onlyIf,
            """
            A shell command that the node runs every minute, such as "on_ac_power" on a laptop. While it fails, the \
            node starts no automatic backup, audit, drill or repair. Empty means no condition.
            """
        ),
    ]

    private static let pageKeys: [ConfigurationKey] = [
        .flag("page", "enabled", \.page.enabled, "Whether the running node serves the web UI."),
        .text(
            "page", "listen", \.page.listen,
            """
            The address to listen on. If a loopback port is in use, the node picks another one. An address that other \
            machines can reach requires own_certificate or tls_cert_file, and shows nothing until you sign in.
            """,
            check: ConfigurationCheck.listenAddress),
        .list(
            "page", "hosts", \.page.hosts,
            """
            The host names, besides localhost, at which browsers may open the web UI, such as ["nas.example"]. List \
            the names in its certificate, or that of a reverse proxy.
            """,
            check: ConfigurationCheck.hostName),
        .flag(
            "page", "own_certificate", \.page.ownCertificate,
            """
            Whether to serve HTTPS with a self-signed certificate that the node makes, unless tls_cert_file is set. \
            The machine's host name is then accepted too, with and without ".local".
            """),
        .path(
            "page", "tls_cert_file", \.page.tlsCertificateFile,
            "The web UI's certificate (PEM). Without one, it uses plain HTTP."),
        .path("page", "tls_key_file", \.page.tlsKeyFile, "The private key (PEM) for tls_cert_file. Mode 0600."),
        .path(
            "page", "token_file", \.page.tokenFile,
            """
            A file containing a permanent API token of at least 32 characters, which programs send as "Authorization: \
            Bearer …". The token can read and restore all backups, but not change the settings. Mode 0600.
            """
        ),
    ]

    private static let logKeys: [ConfigurationKey] = [
        .choice(
            "log", "level", \.log.level, "The minimum level to log: \"debug\", \"info\", \"warning\" or \"error\"."),
        .choice(
            "log", "format", \.log.format,
            """
            The log format: "text", "json" or "auto". "auto" means text on a terminal and under systemd, and JSON \
            otherwise.
            """
        ),
        .number(
            "log", "batch_events", \.log.rules.events, in: 1...100_000,
            "Upload the events from `quloud log append` once this many are waiting: 1 to 100000."),
        .bytes(
            "log", "batch_bytes", \.log.rules.bytes, in: 32 << 10...LogRules.bytesMax,
            "Upload waiting events once they reach this size: 32 KiB to 640 KiB."),
        .duration(
            "log", "batch_after", \.log.rules.after, in: .seconds(10)...(.seconds(86_400)),
            """
            Upload waiting events once the oldest has waited this long: 10s to 1d. Until then, they exist only on this \
            machine.
            """
        ),
        .duration(
            "log", "keep_for", \.log.rules.keepFor, in: .zero...(.seconds(3650 * 86_400)),
            "How long to cache uploaded events locally, for fast queries: 0s to 3650d."),
        .bytes(
            "log", "keep_max", \.log.rules.keepMax, in: 0...1 << 50,
            "The maximum compressed size of that cache: 0 to 1024 TiB. The oldest events are evicted first."),
    ]
}
