import QuloudCore
import QuloudRuntime
import Synchronization

/// What the holder's services work with. It is a class so that each service holds one reference to it.
package final class HolderContext: Sendable {
    package let keys: NodeKeys
    package let index: any ChunkIndex
    package let heads: any HeadStore
    /// `nil` for a node that is no witness.
    package let witnessing: (any WitnessStore)?
    /// For the kinds of request that extensions answer.
    let requestHandlers: @Sendable () -> [QuestionKind: RequestHandler]
    package let router: RequestRouter
    package let blobs: any BlobStore
    /// The same store, if its reads cost money.
    let metered: (any MeteredStore)?
    package let fabric: any HolderFabric
    package let time: any TimeSource
    package let entropy: any Entropy
    /// The running node changes them in place.
    package let liveSettings: Latest<HolderSettings>
    package let limits: LinkLimits
    /// How fast blobs are read for proofs.
    let reading: RateLimit
    package let departure: Departure
    package let grants: Grants
    let quotaGroups: QuotaGroups
    package let absences: Absences
    /// When this process began to listen, by the clock that only goes forward.
    package let startedAt: Duration
    /// True for mailboxes of the owner in this same daemon: a node never holds its own chunks.
    package let isOwn: @Sendable (MailboxID) async -> Bool
    package let counters = HolderCounters()
    package let note: @Sendable (Note) -> Void
    let localOwner: (any LocalOwner)?
    let promised = PromisedRoom()
    package let changes = HoldingLocks()
    let lastRoom = LastRoom()
    let openPacks = OpenPacks()
    let proofReads = ProofReads()
    let members = MemberWatch()
    let headBudget = HeadBudget()
    package let owners = OwnerProfiles()
    package let watch: StoreWatch
    /// Set while the index is checked after an unclean stop: the share of the store that has been compared with it.
    package let indexCheck = Latest<Double?>(nil)
    package let lanes: LaneTimer

    package init(
        keys: NodeKeys, index: any ChunkIndex, heads: any HeadStore, blobs: any BlobStore, fabric: any HolderFabric,
        time: any TimeSource, entropy: any Entropy, settings: HolderSettings,
        isOwn: @escaping @Sendable (MailboxID) async -> Bool,
        limits: LinkLimits? = nil, departure: Departure = Departure(), grants: Grants = Grants(),
        quotaGroups: QuotaGroups = QuotaGroups(), absences: Absences = Absences(),
        witnessing: (any WitnessStore)? = nil,
        requestHandlers: @escaping @Sendable () -> [QuestionKind: RequestHandler] = { [:] },
        router: RequestRouter? = nil, localOwner: (any LocalOwner)? = nil,
        note: @escaping @Sendable (Note) -> Void
    ) {
        self.keys = keys
        self.index = index
        index.use(keys)
        self.heads = heads
        self.witnessing = witnessing
        self.requestHandlers = requestHandlers
        self.blobs = blobs
        metered = blobs as? any MeteredStore
        self.localOwner = localOwner
        watch = StoreWatch(note: note)
        self.fabric = fabric
        self.time = time
        self.entropy = entropy
        liveSettings = Latest(settings)
        self.router = router ?? RequestRouter(as: keys, time: time, note: note)
        self.isOwn = isOwn
        self.limits = limits ?? .none(time)
        reading = RateLimit(time) { [liveSettings] in liveSettings.value.auditRate.map { Double($0) } }
        self.departure = departure
        self.grants = grants
        self.quotaGroups = quotaGroups
        self.absences = absences
        startedAt = time.uptime
        lanes = LaneTimer(time)
        self.note = note
    }

    package var settings: HolderSettings { liveSettings.value }

    /// Whether routine work that is not overdue has to wait for the daily hour.
    package var isQuietTime: Bool { settings.dailyHour?.contains(time.now) == false }

    /// Whether a chunk that the index does not know may be here all the same. Owners take a denial for a loss at once.
    package var mayLackRows: Bool { indexCheck.value != nil }
}

/// An owner in the holder's own process, which need not wait for a timeout to learn how the store is doing.
package protocol LocalOwner: Sendable {
    /// A batch could not be stored. This replaces the line in the log.
    /// - Parameter attempt: how often its store requests have been delivered.
    func storeFailed(_ error: any Error, attempt: Int)
    /// A blob cannot be read although the store works, and is about to be written again.
    func foundUnreadable(_ chunk: ChunkID) async
}

/// Returns the response to a request, or `nil` for silence. The context is nil while no holder runs.
package typealias RequestHandler = @Sendable (Question, RequestRouter, HolderContext?) async throws -> [UInt8]?

package struct HolderSettings: Sendable {
    package var capacityBytes: Int64 = 100 << 30
    package var reserveFreeBytes: Int64 = 1 << 30
    /// What a member may fill that has no grant of its own; nil: whatever there is.
    package var grantBytes: Int64?
    /// How long a released chunk lies in the trash.
    package var trash: Duration = .seconds(7 * 86_400)
    package var leaseMax: Duration = Limits.leaseMax
    /// The holder of an own store: its leases never end, and it has no deletion lock against its own machine.
    package var isOwnStore = false
    /// Only for an own store that may be written to. A member's trash protects its owner against an intruder.
    package var emptiesTrashEarly = false
    /// Its owners may be hostile, so quotas also count what a chunk costs beyond its bytes.
    package var isForStrangers = false
    package var label = ""
    package var profile = NodeProfile.own
    /// Bytes in a second that are read at most to prove what is here; nil: as many as it can.
    package var auditRate: Int64?
    /// When routine work is done; nil for any time.
    package var dailyHour: DailyHour?
    /// Tickets worked on at once.
    package var batch = 16
    /// A pack takes no further batch once it is so long, and never more than so many blobs.
    package var packBytes: Int64 = 64 << 20
    package var packBlobs = 256
    /// Owners that are served side by side. More than one only where chunks come over links; see `TicketDesks`.
    package var desks = 1
    /// How many batches of one desk are made durable at a time. A disk gains nothing from more than one.
    package var commitsMax = 1
    package static let desksWithLinks = 4
    /// How long tickets gather while they come in numbers, so that one transaction takes many.
    package var gather: Duration = .milliseconds(50)
    package init() {}
}

extension HolderSettings {
    /// A block on disk, an index row, and the head for which a chunk may vouch.
    func overhead(of chunks: Int) -> Int64 { isForStrangers ? Int64(chunks) * Int64(3 * Limits.headSizeMax) : 0 }

    func lease(asked: Duration) -> Duration { isOwnStore ? leaseMax : min(asked, leaseMax) }
}

/// What a holder did and dropped since it started, by reason.
package final class HolderCounters: Sendable {
    package struct Values: Sendable, Equatable {
        package var stored = 0
        package var storedBytes: Int64 = 0
        package var resent = 0
        package var left: [String: Int] = [:]
        package var dropped: [String: Int] = [:]
        package var retrieved = 0
        package var proved = 0
        package var lastProved: Timestamp?
        package var damaged = 0
        package var missing = 0
        /// Given up before, and right after all.
        package var takenBack = 0
        /// Expired chunks that were deleted to make room for new ones.
        package var reclaimed = 0
        /// Reads that told nothing.
        package var unreadable = 0
    }
    private let state = Mutex(Values())

    package var values: Values { state.withLock { $0 } }
    func update(_ change: (inout Values) -> Void) { state.withLock { change(&$0) } }
    func drop(_ reason: MessageError) { update { $0.dropped[reason.rawValue, default: 0] += 1 } }
}
