import QuloudCore
import QuloudEventLogs
import QuloudOwner
import QuloudServices
import QuloudSystem

/// What a node is told by its owner. `Configuration()` holds the defaults; `ConfigurationKey.all` says what each value
/// means and which values are allowed. Sizes are bytes. A path is absolute after resolving, or "" where nothing is set.
package struct Configuration: Sendable, Equatable {
    package var node = Node()
    package var fabric = Fabric()
    package var broker = Broker()
    package var links = Links()
    package var holder = Holder()
    package var strangers = Strangers()
    package var owner = Owner()
    package var audit = Audit()
    package var heal = Heal()
    package var drill = Drill()
    package var limits = Limits()
    package var page = Page()
    package var log = Log()
    package var search = Search()
    package var worker = Worker()
    package var attestation = Attestation()
    package var tables = Tables()
    package var bfv = BFVSettings()
    /// What is backed up together, in the order of the file.
    package var backups: [Backup] = []
    /// Who is told when something is wrong, in the order of the file.
    package var notifies: [Notify] = []
    /// The owner's own disks and buckets, in the order of the file.
    package var stores: [Store] = []
    /// Retired keys that are still set.
    package var warnings: [ConfigurationProblem] = []

    /// For comparing: warnings name lines of the file, which a new comment shifts.
    package var settings: Configuration {
        var settings = self
        settings.warnings = []
        return settings
    }

    /// Whether this node runs a broker that invited members use.
    package var runsSharedBroker: Bool { fabric.broker == .embedded && broker.isShared }

    /// Whether the node's own broker listens on loopback, or all addresses of another one are on loopback.
    package var isBrokerOnLoopback: Bool {
        switch fabric.leadsToOwnBroker ? .embedded : fabric.broker {
        case .embedded: HostAndPort(broker.listen, allowingPortZero: true)?.isLoopback == true
        case .urls(let urls): urls.allSatisfy { HostAndPort(brokerURL: $0)?.isLoopback == true }
        }
    }

    /// The one of each that is being read.
    package var backup = Backup()
    package var notify = Notify()
    package var store = Store()

    /// The defaults, with paths as the example file shows them.
    package init() {}

    /// The defaults, with the entry that the keys of its list read.
    package init(backup: Backup) { self.backup = backup }
    package init(notify: Notify) { self.notify = notify }
    package init(store: Store) { self.store = store }

    /// Settings for the node as a whole.
    package struct Node: Sendable, Equatable {
        package var dataDirectory = "~/.local/share/quloud"
        package var name = ""
        package var label = ""
        package var region = ""
        package var dailyHour = "02:00"

        /// What friends, snapshots and notifications call this machine.
        package var shownName: String { name.isEmpty ? HostName.current : name }
    }

    /// How the node reaches the others.
    package struct Fabric: Sendable, Equatable {
        package var broker = BrokerAddress.embedded
        package var user = ""
        package var passwordFile = ""
        package var tokenFile = ""
        package var credentialsFile = ""
        package var nkeySeedFile = ""
        package var caFile = ""
        package var tlsName = ""
        package var tlsCertificateFile = ""
        package var tlsKeyFile = ""
        package var connectTimeout = Duration.seconds(5)
        package var patience = Duration.seconds(600)
        /// 0: as many as are good for the broker.
        package var streamReplicas = 0
        /// Not a key: `broker` names the running daemon's broker, on loopback wherever else that listens.
        package var leadsToOwnBroker = false
    }

    /// The node's own broker, used when `fabric.broker` is `.embedded`.
    package struct Broker: Sendable, Equatable {
        package var server = ""
        package var listen = "127.0.0.1:0"
        package var publicHost = ""
        package var memoryMax = 512 << 20
        package var storeMax = 8 << 30
        package var dataIn = BrokerStorage.memory
        package var user = ""
        package var passwordFile = ""
        package var tlsCertificateFile = ""
        package var tlsKeyFile = ""

        /// Other machines reach it, and the node sees to certificates and logins.
        package var isShared: Bool {
            tlsCertificateFile.isEmpty
                && (!publicHost.isEmpty || HostAndPort(listen, allowingPortZero: true)?.isLoopback == false)
        }
    }

    /// Direct connections to other members.
    package struct Links: Sendable, Equatable {
        package var enabled = true
        /// `host:port`, or empty to choose automatically.
        package var listen = ""
        /// Empty, or what `HostAndPort(_:defaultPort:)` reads.
        package var publicHost = ""
        package var mapsPorts = false
        package var findsOnLAN = true
        /// Not a key: set for a command that works beside the running daemon.
        package var isBesideDaemon = false
    }

    /// What the node keeps for others.
    package struct Holder: Sendable, Equatable {
        package var enabled = true
        package var capacity = 100 << 30
        package var reserveFree = 1 << 30
        package var grant = 0
        package var blobDirectory = ""
        /// See `BucketAddress`; empty for a store in `blobDirectory`.
        package var store = ""
        package var s3Endpoint = ""
        package var s3Region = "us-east-1"
        package var s3CredentialsFile = ""
        package var s3ReadLimit = 0
        package var trash = Duration.seconds(7 * 86_400)
        package var scrubWithin = Duration.seconds(30 * 86_400)
        /// 0: as fast as it goes.
        package var auditRate = 0
        package var whenMissed = ""
        package var witness = true
        package var trustee = true
        package var allowUnsafeFilesystem = false
    }

    /// What the core does when it is not told otherwise.
    private static let core = OwnerSettings()

    /// How the node's own folders are backed up.
    package struct Owner: Sendable, Equatable {
        package var enabled = true
        package var passphraseFile = ""
        package var quorum = core.quorum
        /// See `PieceCounts`; empty for copies.
        package var pieces = ""
        package var lease = core.lease
        package var guardFor = core.guardFor
        package var missedAfter = Duration.seconds(3 * 86_400)
        package var chunking = ChunkingMethod.content
        package var compressionLevel = core.compressionLevel
        package var memoryMax = core.memoryMax
        package var checkpointInterval = core.checkpointInterval
        package var excludes: [String] = []
        package var oneFileSystem = false
        package var readTimeout = Duration.seconds(120)
        package var readOnly = false
        package var rotateAfter = Duration.seconds(730 * 86_400)
        package var savesBucketKeys = false
        package var savesDatabasePasswords = false
    }

    /// A `[[backup]]`.
    package struct Backup: Sendable, Equatable {
        package var name = ""
        package var paths: [String] = []
        package var schedule = ""
        package var isSuspended = false
        /// Names of stores, and "@members". Empty: everywhere.
        package var to: [String] = []
        /// Snapshots with these names become the set's.
        package var formerNames: [String] = []
        package var excludes: [String] = []
        package var excludeFile = ""
        package var excludeIgnoreCase = false
        package var readFrom: [String] = []
        package var btrfsSnapshot = false
        package var ignoreInode = false
        package var dumps: [String] = []
        package var excludeCaches = false
        package var excludeLargerThan = 0
        package var oneFileSystem = false
        package var databases = true
        package var tags: [String] = []
        package var vault = KeyRing.usual
        /// 0: as for every backup.
        package var quorum = 0
        /// Empty: as for every backup.
        package var pieces = ""
        package var before = ""
        package var after = ""
        package var commandTimeout = Duration.seconds(3600)
        package var up: [String] = []
        package var keep = KeepRule()
    }

    /// A `[[notify]]`.
    package struct Notify: Sendable, Equatable {
        package var name = ""
        package var on = TellRule.usual
        package var after = Duration.seconds(300)
        package var remind = Duration.seconds(86_400)
        package var command = ""
        package var mail = ""
        package var smtp = ""
        package var smtpTLS = true
        package var smtpUser = ""
        package var mailFrom = ""
        /// Addresses, or paths of files that hold one.
        package var webhook = ""
        package var ntfy = ""
        package var gotify = ""
        package var ping = ""
        package var every = Duration.seconds(300)
        package var secretFile = ""

        /// The ways that were chosen: one, when all is right.
        package var ways: [(name: String, target: String)] {
            [
                ("command", command), ("mail", mail), ("webhook", webhook), ("ntfy", ntfy), ("gotify", gotify),
                ("ping", ping),
            ].filter { !$0.1.isEmpty }
        }

        package var title: String { name.isEmpty ? ways.first?.name ?? "" : name }
    }

    /// How holders are challenged.
    package struct Audit: Sendable, Equatable {
        package var automatic = true
        package var coverWithin = core.coverWithin
        package var samplePerDay = 0
        package var retryAfter = core.retryAfter
        package var grace = core.grace
        package var batchBytes = core.auditBatchBytes
    }

    /// How lost replicas are replaced.
    package struct Heal: Sendable, Equatable {
        package var automatic = true
    }

    /// How it is proved that files come back.
    package struct Drill: Sendable, Equatable {
        /// Zero: never.
        package var within = Duration.seconds(30 * 86_400)
    }

    /// How much of machine and link the node may use.
    package struct Limits: Sendable, Equatable {
        /// See `RateRule`; empty: as fast as it goes.
        package var up: [String] = []
        package var down: [String] = []
        package var nice = 10
        package var disk = DiskPriority.low
        package var onlyIf = ""
    }

    /// The node in a browser.
    package struct Page: Sendable, Equatable {
        package var enabled = true
        package var listen = "127.0.0.1:7856"
        package var hosts: [String] = []
        package var tlsCertificateFile = ""
        package var tlsKeyFile = ""
        package var tokenFile = ""
        package var ownCertificate = false

        /// A certificate that the user names comes first.
        package var hasOwnCertificate: Bool { ownCertificate && tlsCertificateFile.isEmpty }
        package var usesTLS: Bool { ownCertificate || !tlsCertificateFile.isEmpty }

        /// Other machines can reach it.
        package var isOpenToOthers: Bool { HostAndPort(listen, allowingPortZero: true)?.isLoopback == false }
    }

    /// What the node writes to standard error, and when event logs go to holders.
    package struct Log: Sendable, Equatable {
        package var level = Logger.Level.info
        package var format = LogFormat.auto
        package var rules = LogRules()
    }
}

/// Where the fabric's broker is.
package enum BrokerAddress: Sendable, Equatable {
    /// The node runs its own.
    case embedded
    /// One or more addresses of one broker cluster, each `nats://host:port` or `tls://host:port`.
    case urls([String])
}

/// Where an embedded broker keeps sealed chunks until their quorum is met.
package enum BrokerStorage: String, Sendable, CaseIterable {
    case memory
    case file
}

/// Whose turn it is at the disk.
package enum DiskPriority: String, Sendable, CaseIterable {
    case normal
    case low
    /// Only when nobody else wants it.
    case idle
}

/// How large files are cut.
package enum ChunkingMethod: String, Sendable, CaseIterable {
    case content
    case fixed
}

/// How log lines look. `auto` is text on a terminal and under systemd, JSON otherwise.
package enum LogFormat: String, Sendable, CaseIterable {
    case auto
    case text
    case json
}
