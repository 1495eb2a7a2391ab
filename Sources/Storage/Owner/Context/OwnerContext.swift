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
    /// The same without the waiting, and whether or not the node is alone.
    private let network: any OwnerFabric
    package let stores: OwnStores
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
    /// The only holder that is uploaded to: the disk of an export, or an own store.
    private let destination: NodeID?
    /// Shared by all who fetch for one piece of work.
    package let silence: NodeSilence
    let told: ToldPieces
    package let seenLeases: SeenLeases
    /// Shared by all services of this process.
    package let attendance: Attendance
    /// What this process knows about each destination.
    package let destinations: SharedDestinationTable
    /// What requests are stamped with, and what is known of the clocks of others.
    package let clock: FabricClock
    /// `nil` where databases are taken like any other file.
    package let databases: (any DatabaseCopier)?
    /// `nil` where owners are known only by number.
    let accounts: (any Accounts)?
    /// It reads what somebody else shares.
    let isReader: Bool
    package let releaseLock: ReleaseLock
    let listEncoder: SnapshotListEncoder
    let recentHeads: RecentHeads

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
        listEncoder = SnapshotListEncoder()
        recentHeads = RecentHeads()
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
        destinations = SharedDestinationTable(time)
        self.links = links
        bypass = links.map { BrokerBypass($0, settings) }
        network = fabric
        stores = OwnStores()
        var patient = PatientFabric(
            settings.isAlone ? EmptyNetwork(time: time) : fabric, watch: broker, time: time,
            patience: settings.brokerPatience)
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
        listEncoder = other.listEncoder
        recentHeads = keys == nil ? other.recentHeads : RecentHeads()
        self.fabric = export?.fabric ?? fabric ?? other.fabric
        (links, bypass) = export == nil ? (other.links, other.bypass) : (nil, nil)
        broker = other.broker
        network = other.network
        stores = scratch == nil ? other.stores : OwnStores()
        let usesLine = export.map { other.stores[$0.node]?.store.site.isBucket == true } ?? true
        limits = usesLine ? other.limits : LinkLimits(up: LinkLimits.none(other.time).up, down: other.limits.down)
        destination = export?.node ?? other.destination
        paces = other.paces
        auditSecret = other.auditSecret
        self.silence = silence
        told = scratch == nil ? other.told : ToldPieces()
        seenLeases = scratch == nil ? other.seenLeases : SeenLeases()
        attendance = other.attendance
        destinations = other.destinations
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

    /// For the `Placer` of one own store.
    func uploading(to store: KnownStore, _ holder: any AttachedStore) -> OwnerContext {
        OwnerContext(self, settings.forStore(store.store), silence: silence, export: (store.id, holder.fabric))
    }

    /// The own store that is uploaded to.
    var destinationStore: NodeID? { destination.flatMap { stores[$0]?.id } }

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
        let base = settings.isAlone ? EmptyNetwork(time: time) : network
        var patient = PatientFabric(base, watch: broker, time: time, patience: settings.brokerPatience)
        patient.bypass = old.bypass
        return OwnerContext(self, settings, silence: silence, fabric: patient)
    }

    package var peers: PeerClient { PeerClient(routing, clock: clock, entropy: entropy) }

    /// For requests that only read, which go by the clock of the node that is asked.
    func peers(readingFrom node: NodeID?) -> PeerClient {
        let isPeer = node.map(stores.isPeer) ?? true
        return PeerClient(routing, clock: isPeer ? clock.reading(from: node) : clock, entropy: entropy)
    }

    private var routing: any Asking { stores.isEmpty ? fabric : StoreRouting(network: fabric, stores: stores) }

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
