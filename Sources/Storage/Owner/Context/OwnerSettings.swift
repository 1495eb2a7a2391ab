import QuloudCore
import QuloudCrypto

package struct OwnerSettings: Sendable {
    package var quorum = 3
    /// What chunks of all backups are to have, where this one wants more.
    package var usualQuorum: Int?
    /// New chunks of files lie in pieces; `nil` for copies.
    package var pieces: PieceCounts?
    /// Smaller sealed chunks are copied all the same: a piece costs a ticket, a receipt and some rows, whatever its size.
    package var cutFrom = 64 << 10
    package var lease: Duration = .seconds(180 * 86_400)
    /// For how long holders let go of nothing, whoever asks; renewed with leases.
    package var guardFor: Duration = .seconds(30 * 86_400)
    package var cutting = Cutting.content
    package var chunkSizes = ChunkSizes.standard
    package var manifestSizes = ChunkSizes.manifest
    package var compressionLevel = 3
    /// Bytes of plaintext and sealed chunks in memory at once.
    package var memoryMax = Self.defaultMemory
    private static let defaultMemory = 44 << 20
    /// How often a long backup saves its place and makes a partial snapshot.
    package var checkpointInterval: Duration = .seconds(540)
    package var oneFileSystem = false
    /// Every replica is challenged at least this often.
    package var coverWithin: Duration = .seconds(30 * 86_400)
    package var retryAfter: Duration = .seconds(900)
    /// How long a node may be silent before its replicas are replaced.
    package var grace: Duration = .seconds(72 * 3600)
    /// Friends are to worry when they hear nothing of this owner for so long; zero for never.
    package var missedAfter = Duration.zero
    package var auditBatchBytes = 64 << 20
    /// Copies at a node from which on an audit of everything saves its place, and also looks for strays there.
    package var largeFrom = Limits.batchMax
    /// From so many chunks on, they are located and renewed by their packs.
    package var neighboursFrom = 128
    /// When routine work is done; nil for any time.
    package var dailyHour: DailyHour?
    /// How long the broker may be away, or unable to work, before an operation is given up.
    package var brokerPatience: Duration = .seconds(600)
    /// How long a process that does not wait for the broker waits for a link to return, once it has lost all of them.
    package var linkPatience: Duration = .zero
    /// False on a machine that was recovered over links, until it joins a network.
    package var hasBroker = true
    /// The node has own stores and no network, so the quorum is not asked of it.
    package var isAlone = false
    /// Where the file content of this backup goes.
    package var reach = Reach.everywhere
    /// nil unless this owner stores with strangers.
    package var strangers: Strangers?
    package var placement = PlacementPolicy()
    /// Files of every backup set are restored for a trial once within this time; zero for never.
    package var drillWithin: Duration = .zero
    /// What backups may send, besides what the node may.
    package var up: RateLimit?
    /// This machine looks at what another one backs up, and never writes history.
    package var readsOnly = false
    /// This work only tries a recovery, and changes nothing at any destination; nil otherwise.
    package var rehearsal: RehearsalForm?
    /// Catalog heads name the stores and members that have the backups; see `NamedSources`.
    package var namesSources = false
    /// Manifests are taken from the catalog where it has them, and not from holders.
    package var usesKeptChunks = true
    /// Identifies this machine, as in `StoreState.bucketMachine`.
    package var machine: Bytes32?
    /// This machine's failure-domain label; empty for none. Holders with the same label are at this site.
    /// It is cut as theirs are on the way.
    package var site: String {
        get { label }
        set { label = newValue.asLabel }
    }
    private var label = ""
    /// The most copies that any backup set asks for.
    package var strongestCopies = 0
    package init() {}

    /// On how many nodes is what does not lie in pieces: as many may be lost with it as with what does.
    package var copies: Int { max(quorum, (pieces?.spare ?? 0) + 1) }
    /// Copies of the catalog head, the snapshot list and the custody log. A recovery of any set needs them.
    package var historyCopies: Int { max(copies, strongestCopies) }
    /// No peer gets the content, so its own stores are all the protection that is asked for.
    package var isStoresOnly: Bool { isAlone || !reach.includesMembers }
    /// How many replicas, or pieces, of a new chunk the peers owe.
    var owedByPeers: Int { isAlone ? 0 : pieces?.total ?? copies }
    /// How many peers a change of the history has to reach.
    package var headQuorum: Int { isAlone ? 0 : copies }

    /// So many nodes may be lost with any chunk that is placed by these settings.
    package var spare: Int { pieces?.spare ?? quorum - 1 }
    /// The most nodes that a chunk is on.
    package var places: Int { max(copies, pieces?.total ?? 0) }

    /// How many times its usual memory an upload may use. Each holder of a piece gets only its share of an instalment,
    /// and flushes for that. A limit that the operator chose never grows, nor does what the broker has to keep.
    func memoryGrowth(overLinks: Bool) -> Int {
        guard overLinks, memoryMax == Self.defaultMemory, let pieces else { return 1 }
        return min(pieces.total / 2, 4)
    }

    var forClient: DestinationClient.Settings {
        DestinationClient.Settings(
            brokerPatience: brokerPatience, linkPatience: linkPatience, hasBroker: hasBroker, isAlone: isAlone,
            strangers: strangers, refusesChanges: rehearsal != nil)
    }

    package func isThisSite(_ label: String) -> Bool { !site.isEmpty && label == site }

    /// A store says at once when it fails, so one that is merely slow is waited for.
    var forStore: OwnerSettings {
        var settings = self
        (settings.quorum, settings.pieces, settings.guardFor) = (1, nil, .zero)
        settings.placement.askOthersAfter = .seconds(600)
        settings.placement.openCallAfter = .seconds(86_400)
        settings.placement.giveUpAfter = .seconds(1800)
        return settings
    }

    /// One disk cannot take several pieces of a chunk: it gets whole ones, with as many copies as survive the same losses.
    var forExport: OwnerSettings {
        var settings = self
        if copies > quorum { (settings.usualQuorum, settings.quorum) = (usualQuorum ?? quorum, copies) }
        settings.pieces = nil
        return settings
    }
}

/// Patience with holders while chunks are placed.
package struct PlacementPolicy: Sendable {
    /// When no receipt comes for this long, other holders are asked.
    package var askOthersAfter: Duration = .seconds(6)
    /// A chunk that is still incomplete after this long is called out in the lanes.
    package var openCallAfter: Duration = .seconds(18)
    /// After this long without a receipt the chunk is left with the replicas it has.
    package var giveUpAfter: Duration = .seconds(30)
    /// How long a run without any receipt waits for a holder that took chunks and then fell silent: its line may be
    /// down for a moment. A chunk that has no copy yet then waits as long as for the broker.
    package var returnPatience: Duration = .zero
    /// The most that such a chunk waits, however long the broker is waited for.
    package var strandedPatience: Duration = .seconds(86_400)
    /// How long to listen for holders that announce themselves.
    package var discovery: Duration = .milliseconds(700)
    /// How long a holder may take to say which head it keeps: disks sleep, and links are slow.
    package var headPatience: Duration = .seconds(10)
    /// Bytes that each holder is asked to take at once, on a line that carries them within seconds.
    package var instalmentBytes = 12 << 20
    /// How long an instalment waits to be filled.
    package var instalmentWait: Duration = .seconds(2)
    /// So many bytes or chunks in a row go to the same holders.
    package var packBytes = 32 << 20
    package var packChunks = 256
    /// How long what is to be recorded gathers while many chunks are under way, so that one transaction takes many.
    package var gather: Duration = .milliseconds(50)
    package init() {}
}
