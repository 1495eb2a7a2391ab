import QuloudCore
import QuloudEventLogs
import QuloudServices

extension ConfigurationKey {
    /// Every key there is, in the order of the example file.
    package static let all: [ConfigurationKey] =
        nodeKeys + fabricKeys + brokerKeys + holderKeys + ownerKeys + auditKeys + limitKeys + pageKeys + logKeys

    /// The key with the path `section.name`.
    package static func named(_ path: String) -> ConfigurationKey? { byPath[path] }

    private static let byPath = Dictionary(uniqueKeysWithValues: all.map { ($0.path, $0) })

    /// The sections in the order of the example file, each with what it is about.
    package static let sections: [(name: String, documentation: String)] = [
        ("node", "Settings for the node as a whole."),
        ("fabric", "How the node reaches the others: through a broker (NATS with JetStream) that all of them use."),
        ("broker", "The node's own broker. Used only with [fabric] broker = \"embedded\"."),
        ("holder", "What the node keeps for others."),
        ("owner", "How this machine's own folders are backed up."),
        ("audit", "How this node makes holders prove that they still have every byte."),
        ("heal", "What happens when replicas are lost."),
        ("drill", "How the node proves that files can be restored."),
        ("limits", "How much of this machine and its link the node may use."),
        ("page", "The node in a browser: quloud page shows the address."),
        ("log", "What the node writes to standard error, and what becomes of event logs: see quloud help log."),
    ]

    private static let nodeKeys: [ConfigurationKey] = [
        .path(
            "node", "data_dir", \.node.dataDirectory,
            "Where the node keeps keys, databases and stored blobs. /var/lib/quloud when run as root."),
        .text(
            "node", "label", \.node.label,
            """
            What this node could fail together with, such as a site or a power circuit. Owners spread the replicas of a \
            chunk over different labels, and use holders with their own label last. At most 64 characters; empty: none.
            """, check: ConfigurationCheck.label),
        .text(
            "node", "region", \.node.region,
            "Roughly where this node is, for the owners who store data on it to read. At most 64 characters.",
            check: ConfigurationCheck.label),
    ]

    private static let fabricKeys: [ConfigurationKey] = [
        .broker(
            "fabric", "broker", \.fabric.broker,
            """
            "embedded": the node runs its own broker. Otherwise the broker's address, such as "nats://nas.example:4222" \
            or "tls://nas.example:4222", or a list of the addresses of one cluster.
            """),
        .text("fabric", "user", \.fabric.user, "The name to log in with, together with password_file."),
        .path("fabric", "password_file", \.fabric.passwordFile, "A file that holds the password. Mode 0600."),
        .path("fabric", "token_file", \.fabric.tokenFile, "A file that holds a token to log in with. Mode 0600."),
        .path("fabric", "credentials_file", \.fabric.credentialsFile, "A NATS credentials file (.creds). Mode 0600."),
        .path("fabric", "nkey_seed_file", \.fabric.nkeySeedFile, "A file that holds an nkey seed. Mode 0600."),
        .path(
            "fabric", "ca_file", \.fabric.caFile,
            "Certificates (PEM) that may sign the broker's. Empty: those that the system trusts."),
        .text(
            "fabric", "tls_name", \.fabric.tlsName,
            "The name in the broker's certificate. Empty: the one of its address. \"quloud join\" sets it."),
        .path(
            "fabric", "tls_cert_file", \.fabric.tlsCertificateFile,
            "This node's certificate (PEM), if the broker asks for one."),
        .path("fabric", "tls_key_file", \.fabric.tlsKeyFile, "The private key (PEM) of tls_cert_file. Mode 0600."),
        .duration(
            "fabric", "connect_timeout", \.fabric.connectTimeout, in: .seconds(1)...(.seconds(120)),
            "How long one attempt to connect may take: 1s to 2m."),
        .duration(
            "fabric", "patience", \.fabric.patience, in: .seconds(10)...(.seconds(86_400)),
            "How long an operation waits for a broker that is away or cannot work: 10s to 24h."),
        .number(
            "fabric", "stream_replicas", \.fabric.streamReplicas, in: 0...5,
            "How many servers of a cluster of brokers keep what is under way: 1 to 5. 0: three where there are as many."
        ),
    ]

    private static let brokerKeys: [ConfigurationKey] = [
        .path(
            "broker", "server", \.broker.server,
            "The nats-server program. Empty: found on the PATH and in the usual places."),
        .text(
            "broker", "listen", \.broker.listen,
            """
            The address to listen on. Port 0: any free port, remembered in data_dir. "0.0.0.0:4222" lets other machines in, \
            each with a key of its own: see quloud help invite.
            """, check: ConfigurationCheck.listenAddress),
        .text(
            "broker", "public_host", \.broker.publicHost,
            """
            The name or address under which other machines reach the broker, for invitations. With tls_cert_file the certificate \
            has to name it. Empty: this machine's own.
            """),
        .bytes(
            "broker", "memory_max", \.broker.memoryMax, in: 32 << 20...1 << 40,
            """
            How much memory the broker may use: 32 MiB to 1 TiB. Sealed chunks take at most three quarters of it; the server \
            works in what is left, or in 64 MiB where that is less.
            """),
        .bytes(
            "broker", "store_max", \.broker.storeMax, in: 32 << 20...1 << 50,
            "How much disk the broker's streams may use: 32 MiB to 1024 TiB."),
        .choice(
            "broker", "data_in", \.broker.dataIn,
            """
            Where sealed chunks wait until enough holders have them: "memory" or "file". Both are safe: owners send \
            again what a broker forgets. "file" suits a broker whose owners go offline.
            """),
        .text(
            "broker", "user", \.broker.user,
            "A name with which whoever knows the password may do everything at the broker."),
        .path("broker", "password_file", \.broker.passwordFile, "A file that holds that password. Mode 0600."),
        .path(
            "broker", "tls_cert_file", \.broker.tlsCertificateFile,
            "The broker's certificate (PEM), if it is to be another than the node makes."),
        .path("broker", "tls_key_file", \.broker.tlsKeyFile, "The private key (PEM) of tls_cert_file. Mode 0600."),
    ]

    private static let holderKeys: [ConfigurationKey] = [
        .flag("holder", "enabled", \.holder.enabled, "Whether the node keeps sealed chunks for others."),
        .bytes(
            "holder", "capacity", \.holder.capacity, in: 0...1 << 60,
            "How many bytes to keep for others at most: 0 to 1048576 TiB."),
        .bytes(
            "holder", "reserve_free", \.holder.reserveFree, in: 0...1 << 50,
            "The node declines new chunks when its disk would have less free space than this: 0 to 1024 TiB."),
        .bytes(
            "holder", "grant", \.holder.grant, in: 0...1 << 60,
            "How much of that each friend may fill; \"quloud grant\" says otherwise for single ones. 0: whatever is there."
        ),
        .path(
            "holder", "blob_dir", \.holder.blobDirectory, "Where the node keeps stored blobs. Empty: blobs in data_dir."
        ),
        .duration(
            "holder", "trash", \.holder.trash, in: .seconds(0)...(.seconds(365 * 86_400)),
            "How long a released chunk stays in the trash before it is deleted: 0s to 365d."),
        .text(
            "holder", "when_missed", \.holder.whenMissed,
            """
            A command that a shell runs when nothing is heard of a friend who wants to be missed: it finds the name in \
            QULOUD_FRIEND, and the days in QULOUD_SILENT_DAYS. Empty: "quloud status" says it.
            """),
        .flag(
            "holder", "witness", \.holder.witness,
            """
            Whether the node signs what it saw last of the histories of others, so that nobody can rewrite one unseen. Takes next to \
            nothing.
            """),
        .flag(
            "holder", "trustee", \.holder.trustee,
            """
            Whether the node keeps parts of keys for friends, and gives them to the people whom they named. One friend's part opens nothing \
            if more are needed: see "quloud help vault".
            """),
        .duration(
            "holder", "scrub_within", \.holder.scrubWithin, in: .seconds(3600)...(.seconds(3650 * 86_400)),
            "The node reads back and checks every stored blob once within this time: 1h to 3650d."),
        .bytes(
            "holder", "audit_rate", \.holder.auditRate, in: 0...1 << 40,
            """
            How much a second the node reads at most to prove to friends what it keeps for them: "20 MiB" leaves a slow disk to others. What it \
            keeps is proved all the same, later. 0: as much as it can.
            """),
        .flag(
            "holder", "allow_unsafe_filesystem", \.holder.allowUnsafeFilesystem,
            """
            Whether to store on a file system that may lose what it was told to keep (NFS, SMB, tmpfs, overlay). \
            Receipts may then be false.
            """),
    ]

    private static let ownerKeys: [ConfigurationKey] = [
        .flag("owner", "enabled", \.owner.enabled, "Whether this machine backs up folders of its own."),
        .path(
            "owner", "passphrase_file", \.owner.passphraseFile,
            """
            A file that holds the passphrase of owner.key, if "quloud key passphrase" set one. Mode 0600. Empty: the systemd \
            credential quloud.passphrase, or whoever starts the node is asked.
            """),
        .number("owner", "quorum", \.owner.quorum, in: 1...8, "How many distinct holders keep each chunk: 1 to 8."),
        .text(
            "owner", "pieces", \.owner.pieces,
            """
            "4 of 8" cuts what is backed up from now on into pieces for 8 holders, any 4 of which bring it back: that takes twice its size \
            instead of three times, and more holders may be lost. "quloud plan" compares. "1 of 3" makes three copies that are all different, so \
            that no holder can answer with what another one keeps. Empty: copies, as many as quorum says.
            """, check: ConfigurationCheck.pieces),
        .duration(
            "owner", "lease", \.owner.lease, in: .seconds(86_400)...(.seconds(3650 * 86_400)),
            "For how long holders promise to keep a chunk; renewed while it is needed: 1d to 3650d."),
        .duration(
            "owner", "guard", \.owner.guardFor, in: .zero...(.seconds(365 * 86_400)),
            """
            How long holders refuse to delete a chunk after it was stored or renewed, whoever asks. Somebody who takes over \
            this machine cannot erase its backups sooner; what you prune takes room for that long: 0s to 365d.
            """),
        .duration(
            "owner", "missed_after", \.owner.missedAfter, in: .zero...(.seconds(366 * 86_400)),
            """
            Friends' nodes raise an alarm when they hear nothing of this one for so long: it may be broken, with nobody \
            there to notice. 0s to 366d; 0s for never.
            """),
        .choice(
            "owner", "chunking", \.owner.chunking,
            """
            How large files are cut: "content" finds what moved within a file, "fixed" suits disk images and databases.
            """),
        .number(
            "owner", "compression_level", \.owner.compressionLevel, in: 0...19,
            "The zstd level: 1 to 19, or 0 for none."
        ),
        .bytes(
            "owner", "memory_max", \.owner.memoryMax, in: 8 << 20...64 << 30,
            "How many bytes a backup or a restore may have in flight: 8 MiB to 64 GiB."),
        .list(
            "owner", "excludes", \.owner.excludes,
            """
            Patterns of what is never backed up, such as ["*.tmp", "node_modules/", "/build"]: those of a .gitignore in each \
            folder that is backed up. "/x" and "a/b" start there, "**" crosses folders, "!" brings back, the last one that \
            matches decides. One that begins with "/" may be an absolute path as well.
            """,
            check: ConfigurationCheck.pattern),
        .flag("owner", "one_file_system", \.owner.oneFileSystem, "Whether to skip what is mounted inside a folder."),
        .duration(
            "owner", "read_timeout", \.owner.readTimeout, in: .seconds(1)...(.seconds(86_400)),
            """
            How long a backup waits for a file system that does not respond, such as a dead network mount, before it \
            reports the path and goes on: 1s to 24h. Allow for disks that have to spin up.
            """),
        .flag(
            "owner", "read_only", \.owner.readOnly,
            """
            Whether this machine only looks at what another one with the same words backs up, and restores from it. Two that back \
            up with the same words disturb each other.
            """),
    ]

    private static let auditKeys: [ConfigurationKey] = [
        .flag("audit", "automatic", \.audit.automatic, "Whether the running node challenges holders by itself."),
        .duration(
            "audit", "cover_within", \.audit.coverWithin, in: .seconds(3600)...(.seconds(365 * 86_400)),
            "Every replica is challenged at least once within this time: 1h to 365d."),
        .number(
            "audit", "sample_per_day", \.audit.samplePerDay, in: 0...1_000_000,
            """
            How many replicas, drawn at random, to challenge every day besides: 0 to 1000000. 460 find a loss of 1 % with a \
            chance of 99 %.
            """),
        .duration(
            "audit", "retry_after", \.audit.retryAfter, in: .seconds(1)...(.seconds(7 * 86_400)),
            "How long to wait before a holder that did not answer is asked again: 1s to 7d."),
        .duration(
            "audit", "grace", \.audit.grace, in: .seconds(1)...(.seconds(365 * 86_400)),
            "A holder that is silent for longer counts as lost: 1s to 365d, not less than retry_after."),
        .bytes(
            "audit", "batch_bytes", \.audit.batchBytes, in: 1 << 20...16 << 30,
            "How much one challenge makes a holder read at most: 1 MiB to 16 GiB."),
        .flag("heal", "automatic", \.heal.automatic, "Whether the running node replaces lost replicas by itself."),
        .duration(
            "drill", "within", \.drill.within, in: .zero...(.seconds(3650 * 86_400)),
            """
            The running node restores some files of every backup set, compares them and throws them away, once within this time: up to \
            3650d. 0s: never.
            """),
    ]

    private static let limitKeys: [ConfigurationKey] = [
        .rates(
            "limits", "up", \.limits.up,
            """
            How fast the node may send, for this owner and for others: \(RateRule.example). Of several in a list the first \
            whose hours it is counts. Empty: as fast as it goes. The node's own broker is not held back.
            """),
        .rates("limits", "down", \.limits.down, "How fast it may take in. The same."),
        .number(
            "limits", "nice", \.limits.nice, in: 0...19,
            "How far the node lets other programs go first at the processor: 0 to 19."),
        .choice("limits", "disk", \.limits.disk, "Whose turn it is at the disk: \"normal\", \"low\" or \"idle\"."),
        .text(
            "limits", "only_if", \.limits.onlyIf,
            """
            A command that a shell runs every minute. While it fails, the node begins no backup, audit, drill or healing by \
            itself. For a laptop: "on_ac_power". Empty: always.
            """),
    ]

    private static let pageKeys: [ConfigurationKey] = [
        .flag("page", "enabled", \.page.enabled, "Whether the running node serves it."),
        .text(
            "page", "listen", \.page.listen,
            """
            The address to listen on. When another program has the port, the node takes another one. An address that other machines \
            can reach needs tls_cert_file, and shows nothing to whoever was not let in.
            """, check: ConfigurationCheck.listenAddress),
        .list(
            "page", "hosts", \.page.hosts,
            """
            Names by which browsers may reach the page besides localhost, such as ["nas.example"]: those in its certificate, or of a \
            proxy before it.
            """, check: ConfigurationCheck.hostName),
        .path("page", "tls_cert_file", \.page.tlsCertificateFile, "The page's certificate (PEM). Empty: plain HTTP."),
        .path("page", "tls_key_file", \.page.tlsKeyFile, "The private key (PEM) of tls_cert_file. Mode 0600."),
        .path(
            "page", "token_file", \.page.tokenFile,
            """
            A file that holds a token, of 32 characters at least, with which programs may always ask: "Authorization: Bearer …". \
            Whoever has it may do everything that the page can. Mode 0600.
            """),
    ]

    private static let logKeys: [ConfigurationKey] = [
        .choice("log", "level", \.log.level, "The least important lines to write: debug, info, warning or error."),
        .choice(
            "log", "format", \.log.format,
            "How lines look: \"text\", \"json\", or \"auto\" for text on a terminal and under systemd, json otherwise."),
        .number(
            "log", "batch_events", \.log.rules.events, in: 1...100_000,
            "Events of \"quloud log append\" go to holders once there are so many of them: 1 to 100000."),
        .bytes(
            "log", "batch_bytes", \.log.rules.bytes, in: 32 << 10...LogRules.bytesMax,
            "Or once they have so many bytes: 32 KiB to 640 KiB."),
        .duration(
            "log", "batch_after", \.log.rules.after, in: .seconds(10)...(.seconds(86_400)),
            "Or once the first of them has waited for so long: 10s to 1d. Until then they are lost with this machine."),
        .duration(
            "log", "keep_for", \.log.rules.keepFor, in: .zero...(.seconds(3650 * 86_400)),
            "For how long this machine keeps events that holders have, so that queries are quick: 0s to 3650d."),
        .bytes(
            "log", "keep_max", \.log.rules.keepMax, in: 0...1 << 50,
            "How much room they may take here, compressed: 0 to 1024 TiB. The oldest go first."),
    ]
}
