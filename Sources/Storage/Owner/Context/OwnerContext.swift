import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What the owner's services work with. It is immutable, and a class so that each service holds one reference to it.
package final class OwnerContext: Sendable {
    package let keys: OwnerKeys
    /// Keys that seal, find and fetch.
    package let vaults: Vaults
    package let catalog: any OwnerCatalog
    /// The way to every destination.
    package let client: DestinationClient
    package let stores: OwnStores
    /// For `AuditSchedule.draw`.
    let auditSecret: Bytes32
    package let time: any TimeSource
    package let entropy: any Entropy
    package let settings: OwnerSettings
    /// This daemon's own holder role, which never counts as a place for the owner's chunks.
    package let ownNode: NodeID?
    package let limits: LinkLimits
    let told: ToldPieces
    package let seenLeases: SeenLeases
    package let faults: RetrievalFaults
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
        keys: OwnerKeys, catalog: any OwnerCatalog, broker: BrokerChannel, time: any TimeSource,
        entropy: any Entropy, settings: OwnerSettings, ownNode: NodeID?, destinations: SharedDestinationTable? = nil,
        limits: LinkLimits? = nil, databases: (any DatabaseCopier)? = nil, links: (any DirectLinks)? = nil,
        accounts: (any Accounts)? = nil
    ) {
        self.accounts = accounts
        self.databases = databases
        isReader = false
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
        told = ToldPieces()
        seenLeases = SeenLeases()
        self.limits = limits ?? .none(time)
        clock = FabricClock(time)
        auditSecret = entropy.bytes32()
        faults = RetrievalFaults()
        self.destinations = destinations ?? SharedDestinationTable(time)
        stores = OwnStores(self.destinations)
        client = DestinationClient(
            .init(broker: broker, links: links, table: self.destinations), settings, policy: RequestPolicy(),
            stores: stores,
            time: time)
    }

    /// Over a connection to the broker that is never replaced.
    package convenience init(
        keys: OwnerKeys, catalog: any OwnerCatalog, fabric: any Relay, time: any TimeSource,
        entropy: any Entropy, settings: OwnerSettings, ownNode: NodeID?, destinations: SharedDestinationTable? = nil,
        limits: LinkLimits? = nil, databases: (any DatabaseCopier)? = nil, links: (any DirectLinks)? = nil,
        accounts: (any Accounts)? = nil
    ) {
        self.init(
            keys: keys, catalog: catalog, broker: BrokerChannel(fabric), time: time, entropy: entropy,
            settings: settings,
            ownNode: ownNode, destinations: destinations, limits: limits, databases: databases, links: links,
            accounts: accounts)
    }

    /// - Parameter scratch: of one that reads what somebody else shares.
    private init(
        _ other: OwnerContext, _ settings: OwnerSettings, keys: OwnerKeys? = nil,
        over scratch: (any OwnerCatalog)? = nil, policy: RequestPolicy? = nil
    ) {
        self.keys = keys ?? other.keys
        let catalog = scratch ?? other.catalog
        vaults = keys.map { Vaults($0, catalog: catalog, time: other.time, entropy: other.entropy) } ?? other.vaults
        self.catalog = catalog
        isReader = scratch != nil || other.isReader
        releaseLock = other.releaseLock
        listEncoder = other.listEncoder
        recentHeads = keys == nil ? other.recentHeads : RecentHeads()
        stores = scratch == nil ? other.stores : OwnStores(other.destinations)
        client = DestinationClient(
            other.client.network, settings, policy: policy ?? other.policy, stores: stores, time: other.time)
        limits = other.limits
        auditSecret = other.auditSecret
        told = scratch == nil ? other.told : ToldPieces()
        seenLeases = scratch == nil ? other.seenLeases : SeenLeases()
        faults = other.faults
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

    package var policy: RequestPolicy { client.policy }
    /// Tells of a broker that is waited for.
    package var broker: BrokerWatch { client.network.watch }
    /// nil where everything goes through the broker.
    var links: (any DirectLinks)? { policy.exportDisk == nil ? client.network.links : nil }

    /// Whether routine work that is not overdue has to wait for the daily hour.
    package var isQuietTime: Bool { settings.dailyHour?.contains(time.now) == false }

    /// By when routine work must have become due to be done now.
    package func routineDeadline(_ now: Timestamp) -> Timestamp {
        isQuietTime ? now.advanced(by: .zero - DailyHour.overdue) : now
    }

    /// What evidence is judged by, as of now.
    var terms: LossRule.Terms {
        LossRule.Terms(
            now: time.now, cover: settings.coverWithin, retryAfter: settings.retryAfter, grace: settings.grace,
            draw: entropy.unit(), hour: settings.dailyHour)
    }

    /// By how much this machine's clock is ahead of the broker's, as `ClockRule.lead`.
    func leadOverBroker() async throws(FabricError) -> Duration {
        let asked = time.now
        let broker = try await client.brokerTime()
        return ClockRule.lead(asked: asked, answered: time.now, other: broker)
    }

    /// The same with other settings.
    package func with(_ settings: OwnerSettings) -> OwnerContext {
        OwnerContext(self, policy.exportDisk == nil ? settings : settings.forExport)
    }

    /// The same, asking by another policy.
    package func with(_ policy: RequestPolicy) -> OwnerContext {
        OwnerContext(self, settings, policy: policy)
    }

    /// The same with other keys.
    /// - Parameter scratch: a new catalog, for reading what somebody else shares.
    package func with(_ keys: OwnerKeys, over scratch: (any OwnerCatalog)? = nil) -> OwnerContext {
        OwnerContext(self, settings, keys: keys, over: scratch)
    }

    package var peers: PeerClient { PeerClient(client, clock: clock, entropy: entropy) }

    /// For requests that only read, which go by the clock of the node that is asked.
    func peers(readingFrom node: NodeID?) -> PeerClient {
        let hasOwnClock = node.map { kind(of: $0).isInNetwork } ?? true
        return PeerClient(client, clock: hasOwnClock ? clock.reading(from: node) : clock, entropy: entropy)
    }
}

extension DestinationClient {
    fileprivate init(
        _ network: Network, _ settings: OwnerSettings, policy: RequestPolicy, stores: OwnStores, time: any TimeSource
    ) {
        self.init(
            network: network, settings: settings.forClient, policy: policy, time: time,
            storeChannel: { (node) throws(FabricError) in
                guard let store = stores[node] else { return nil }
                guard let holder = store.attached else { throw FabricError(.nobody, store.absence) }
                return holder.channel
            }, hasOpenStores: { !stores.attached.isEmpty })
    }
}
