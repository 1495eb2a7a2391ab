import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What the owner's services work with. It is immutable, and a class so that each service holds one reference to it.
package final class OwnerContext: Sendable {
    package let keys: OwnerKeys
    /// Keys that seal, find and fetch.
    package let vaults: Vaults
    package let catalog: any OwnerCatalog
    /// Waits for a broker that is away, so that nothing built upon it has to.
    package let fabric: any OwnerFabric
    /// nil where everything goes through the broker.
    let links: (any DirectLinks)?
    let bypass: BrokerBypass?
    /// Tells of a broker that is waited for.
    package let broker: BrokerWatch
    /// What is known of the links of nodes.
    package let paces: Paces
    /// For `AuditSchedule.draw`.
    let auditSecret: Bytes32
    package let time: any TimeSource
    package let entropy: any Entropy
    package let settings: OwnerSettings
    /// This daemon's own holder role, which never counts as a place for the owner's chunks.
    package let ownNode: NodeID?
    package let limits: LinkLimits
    /// During an export, the only holder that is uploaded to.
    private let destination: NodeID?
    /// Shared by all who fetch for one piece of work.
    package let silence: NodeSilence
    let told: ToldPieces
    package let seenLeases: SeenLeases
    /// Shared by all services of this process.
    package let attendance: Attendance
    /// What requests are stamped with, and what is known of the clocks of others.
    package let clock: FabricClock
    /// `nil` where databases are taken like any other file.
    package let databases: (any DatabaseCopier)?
    /// `nil` where owners are known only by number.
    let accounts: (any Accounts)?
    /// It reads what somebody else shares.
    let isReader: Bool
    package let releaseLock: ReleaseLock

    package init(
        keys: OwnerKeys, catalog: any OwnerCatalog, fabric: any OwnerFabric, time: any TimeSource,
        entropy: any Entropy, settings: OwnerSettings, ownNode: NodeID?, attendance: Attendance = Attendance(),
        limits: LinkLimits? = nil, databases: (any DatabaseCopier)? = nil, links: (any DirectLinks)? = nil,
        accounts: (any Accounts)? = nil
    ) {
        self.accounts = accounts
        self.databases = databases
        isReader = false
        destination = nil
        releaseLock = ReleaseLock()
        self.keys = keys
        vaults = Vaults(keys, catalog: catalog, time: time, entropy: entropy)
        self.catalog = catalog
        self.time = time
        self.entropy = entropy
        self.settings = settings
        self.ownNode = ownNode
        silence = NodeSilence(time)
        told = ToldPieces()
        seenLeases = SeenLeases()
        self.limits = limits ?? .none(time)
        clock = FabricClock(time)
        paces = Paces()
        auditSecret = entropy.bytes32()
        broker = BrokerWatch()
        self.attendance = attendance
        self.links = links
        bypass = links.map { BrokerBypass($0, settings) }
        var patient = PatientFabric(fabric, watch: broker, time: time, patience: settings.brokerPatience)
        if !settings.hasBroker { patient.bypass = bypass }
        self.fabric = patient
    }

    /// - Parameter scratch: of one that reads what somebody else shares.
    private init(
        _ other: OwnerContext, _ settings: OwnerSettings, silence: NodeSilence, keys: OwnerKeys? = nil,
        over scratch: (any OwnerCatalog)? = nil, export: (node: NodeID, fabric: any OwnerFabric)? = nil,
        fabric: (any OwnerFabric)? = nil
    ) {
        self.keys = keys ?? other.keys
        let catalog = scratch ?? other.catalog
        vaults = keys.map { Vaults($0, catalog: catalog, time: other.time, entropy: other.entropy) } ?? other.vaults
        self.catalog = catalog
        isReader = scratch != nil || other.isReader
        releaseLock = other.releaseLock
        self.fabric = export?.fabric ?? fabric ?? other.fabric
        (links, bypass) = export == nil ? (other.links, other.bypass) : (nil, nil)
        broker = other.broker
        limits = export == nil ? other.limits : LinkLimits(up: LinkLimits.none(other.time).up, down: other.limits.down)
        destination = export?.node ?? other.destination
        paces = other.paces
        auditSecret = other.auditSecret
        self.silence = silence
        told = scratch == nil ? other.told : ToldPieces()
        seenLeases = scratch == nil ? other.seenLeases : SeenLeases()
        attendance = other.attendance
        databases = other.databases
        accounts = other.accounts
        clock = other.clock
        time = other.time
        entropy = other.entropy
        self.settings = settings
        // What somebody else owns may well lie here.
        ownNode = scratch == nil ? other.ownNode : nil
    }

    /// What evidence is judged by, as of now.
    /// Whether routine work that is not overdue has to wait for the daily hour.
    package var isQuietTime: Bool { settings.dailyHour?.contains(time.now) == false }

    /// By when routine work must have become due to be done now.
    package func routineDeadline(_ now: Timestamp) -> Timestamp {
        isQuietTime ? now.advanced(by: .zero - DailyHour.overdue) : now
    }

    var terms: LossRule.Terms {
        LossRule.Terms(
            now: time.now, cover: settings.coverWithin, retryAfter: settings.retryAfter, grace: settings.grace,
            draw: entropy.unit(), hour: settings.dailyHour)
    }

    /// By how much this machine's clock is ahead of the broker's, as `ClockRule.lead`.
    func leadOverBroker() async throws(FabricError) -> Duration {
        let asked = time.now
        let broker = try await fabric.brokerTime()
        return ClockRule.lead(asked: asked, answered: time.now, other: broker)
    }

    /// The same with other settings.
    package func with(_ settings: OwnerSettings) -> OwnerContext {
        OwnerContext(self, destination == nil ? settings : settings.forExport, silence: silence)
    }

    /// For an export: the limit on uploads is meant for the line, which `fabric` does not use for them.
    package func uploading(onlyTo node: NodeID, over fabric: any OwnerFabric) -> OwnerContext {
        OwnerContext(self, settings, silence: NodeSilence(time), export: (node, fabric))
    }

    package var isExporting: Bool { destination != nil }

    func mayUpload(to node: NodeID) -> Bool { destination == nil || destination == node }

    /// The same with other keys.
    func under(_ keys: OwnerKeys) -> OwnerContext { OwnerContext(self, settings, silence: silence, keys: keys) }

    /// For what somebody else shares.
    /// - Parameters:
    ///   - keys: of the share.
    ///   - scratch: a new catalog.
    package func reading(with keys: OwnerKeys, over scratch: any OwnerCatalog) -> OwnerContext {
        OwnerContext(self, settings, silence: NodeSilence(time), keys: keys, over: scratch)
    }

    /// For reading manifests without the network.
    package var local: OwnerContext {
        var settings = settings
        settings.asksHolders = false
        return with(settings)
    }

    func bypassingBroker(_ bypasses: Bool) -> OwnerContext {
        guard var patient = fabric as? PatientFabric else { return self }
        patient.bypass = bypasses ? bypass : nil
        return OwnerContext(self, settings, silence: silence, fabric: patient)
    }

    /// For a running node whose configuration has changed. Unlike `with`, it also waits for the broker by `settings`.
    package func reconfigured(_ settings: OwnerSettings) -> OwnerContext {
        guard let old = fabric as? PatientFabric else { return with(settings) }
        var patient = PatientFabric(old.base, watch: broker, time: time, patience: settings.brokerPatience)
        patient.bypass = old.bypass
        return OwnerContext(self, settings, silence: silence, fabric: patient)
    }

    package var peers: PeerClient { PeerClient(fabric, clock: clock, entropy: entropy) }

    /// For requests that only read, which go by the clock of the node that is asked.
    func peers(readingFrom node: NodeID?) -> PeerClient {
        PeerClient(fabric, clock: clock.reading(from: node), entropy: entropy)
    }

    /// For a new piece of work, which asks everybody again: the line may have been bad for a minute.
    package func forNewWork() -> OwnerContext { OwnerContext(self, settings, silence: NodeSilence(time)) }
}

/// One for what nodes take, one for what comes from them.
package struct Paces: Sendable {
    package let taking = NodePaces()
    package let giving = NodePaces()
    /// How fast nodes read for proofs.
    let proving = NodePaces()
}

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
    package var memoryMax = 44 << 20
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
    package var placement = PlacementPolicy()
    /// Files of every backup set are restored for a trial once within this time; zero for never.
    package var drillWithin: Duration = .zero
    /// What backups may send, besides what the node may.
    package var up: RateLimit?
    /// This machine looks at what another one backs up, and never writes history.
    package var readsOnly = false
    /// Manifests are taken from the catalog where it has them, and not from holders.
    package var usesKeptChunks = true
    /// When false, a chunk that the catalog does not keep is unavailable, and no holder is asked for it.
    var asksHolders = true
    /// Set during a recovery.
    var awaited: AwaitedHolders?
    /// Identifies this machine, as in `StoreState.bucketMachine`.
    package var machine: Bytes32?
    /// This machine's failure-domain label; empty for none. Holders with the same label are at this site.
    package var site = ""
    /// The most copies that any backup set asks for.
    package var strongestCopies = 0
    package init() {}

    /// On how many nodes is what does not lie in pieces: as many may be lost with it as with what does.
    package var copies: Int { max(quorum, (pieces?.spare ?? 0) + 1) }
    /// Copies of the catalog head, the snapshot list and the custody log. A recovery of any set needs them.
    package var historyCopies: Int { max(copies, strongestCopies) }
    /// So many nodes may be lost with any chunk that is placed by these settings.
    package var spare: Int { pieces?.spare ?? quorum - 1 }
    /// The most nodes that a chunk is on.
    package var places: Int { max(copies, pieces?.total ?? 0) }

    package func isThisSite(_ label: String) -> Bool { !site.isEmpty && label == site }

    /// One disk cannot take several pieces of a chunk: it gets whole ones, with as many copies as survive the same losses.
    fileprivate var forExport: OwnerSettings {
        var settings = self
        if copies > quorum { (settings.usualQuorum, settings.quorum) = (usualQuorum ?? quorum, copies) }
        (settings.pieces, settings.up) = (nil, nil)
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
