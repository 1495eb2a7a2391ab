import QuloudCore
import QuloudOwner

/// An own disk or bucket.
package struct StoreStatus: Codable, Sendable, Equatable {
    package enum State: String, Codable, Sendable, CaseIterable {
        case unchecked, opening, attached, unplugged, ejected, failed
    }

    package struct Bucket: Codable, Sendable, Equatable {
        package var endpoint: String
        /// The share of the bucket that checks may download in a month.
        package var samplePercent: Int
        /// What they have downloaded since `sampledSince`.
        package var sampledBytes: Int64
        package var sampledChunks: Int
        package var sampledSince: Int64
        /// How long Object Lock is to protect every object; 0 without it.
        package var lockSeconds: Int64
        /// When the locks of all objects were last extended.
        package var lockedAt: Int64?
        /// Every object is locked until then; nil until the node has locked them all.
        package var lockedUntil: Int64?
        /// What the bucket does with objects; nil until that was tried.
        package var traits: BucketTraits?
    }

    package var name: String
    /// The id of its holder.
    package var node: String
    /// A folder, "s3://bucket/prefix" or "rclone:remote:path".
    package var place: String
    /// "attached", "unplugged", "ejected", "opening", "failed", or "unchecked" if no daemon has looked.
    package var state: State
    /// The state in more detail; nil if no daemon has looked.
    package var destination: DestinationStatus?
    /// It is only read, and its copies do not count.
    package var isReadOnly: Bool
    package var countsTowardsQuorum: Bool
    package var isOffSite: Bool
    /// Why it cannot be opened or written to.
    package var problem: String?
    /// What to do about that.
    package var hint: String?
    package var isFull: Bool
    package var chunks: Int
    package var sealedBytes: Int64
    /// Chunks of any snapshot that it has no copy of.
    package var lackingChunks: Int
    /// Copies that were written, and have not been read back yet.
    package var unprovedChunks: Int
    /// It has the newest catalog head, and all chunks that could be had when it last caught up.
    package var isCurrent: Bool
    /// When that was last so.
    package var currentAt: Int64?
    /// By when it has to have caught up again.
    package var dueAt: Int64
    /// A disk is current, and none of its files is open.
    package var mayUnplug: Bool
    package var freeBytes: Int64?
    /// When its files were last compared with the catalog.
    package var listedAt: Int64?
    /// It has not been written to since the recovery phrase was replaced.
    package var needsOldPhrase: Bool
    /// It is on the disk of the data directory, or of a backup set.
    package var sharesDisk: Bool
    /// An intruder on this machine could not erase it now.
    package var survivesBreakIn: Bool
    /// Also for a remote, which has no endpoint and no locks.
    package var bucket: Bucket?
    /// Stored bytes that could not be restored without it; only `stores remove` counts them.
    package var soleBytes: Int64?
    /// Regular work that failed the last time; nil if there is none.
    package var failing: [ChoreFailure]?
    /// How it did in the last 30 days; nil if nothing is known.
    package var record: ReliabilityReport?
    /// When it was last found to have lost or damaged a replica; nil once a full audit of it has passed.
    package var lostAt: Int64?
    /// Replicas that an audit could not read, and that have not been replaced yet; nil if there are none.
    package var suspectChunks: Int?
    /// When the node's newest backup was made, if even that one is overdue. No store is up to date then.
    package var staleSince: Int64?
    /// When a recovery from it failed in a rehearsal; nil once one has passed.
    package var rehearsalFailedAt: Int64?
    /// The label of a disk's file system, when it was last plugged in; nil if it has none, or that is not known.
    package var label: String?
    /// The UUID of that file system; nil if it is not known.
    package var uuid: String?
    /// A disk is plugged in, but mounted nowhere; nil otherwise. Its state is "ejected".
    package var isUnmounted: Bool?
    /// The folder in which a disk's store is instead of `place`; nil otherwise. Its state is "ejected".
    package var movedTo: String?
    /// It has a newer catalog head than this machine's catalog; nil otherwise.
    package var isAhead: Bool?
    /// The node has no snapshot that the store could have; nil otherwise.
    package var hasNoSnapshot: Bool?
    /// How full its disk was when it was last looked at; nil for other kinds, and before the first look.
    package var space: StoreGauge?
    /// How long it may go without catching up.
    package var awayMaxSeconds: Double?
    /// It is configured as off site, which a disk is only while it is unplugged; nil otherwise.
    package var isMarkedOffSite: Bool?
    /// The store whose place it is taking; nil if there is none.
    package var replaces: String?
    /// The store that is taking its place; nil if there is none.
    package var replacedBy: String?
    /// Why that replacement could not be finished at the last attempt; nil if nothing is known to hold it up.
    package var replacementProblem: String?
    /// What to do about that.
    package var replacementHint: String?

    package var kind: StoreKind { StoreKind(place: place) }
    package var isAway: Bool { state == .unplugged || state == .ejected }
}

extension StoreStatus {
    init(_ known: KnownStore, _ summary: CatalogSummary, isCurrent: Bool, phrase: HeadKey, now: Timestamp) {
        let (store, record) = (known.store, known.record)
        let held = summary.stores.first { $0.holder.node.id == store.id }
        let status = known.status
        // Being busy is no problem before the deadline.
        let cause = status.state == .busy ? status.writability.cause : status.cause
        let failure = cause ?? (status.state == .full ? known.noSpaceFailure : nil)
        self.init(
            name: store.name, node: store.id.description, place: store.site.place, state: State(known),
            destination: DestinationStatus(status),
            isReadOnly: store.role == nil, countsTowardsQuorum: store.role == .counted, isOffSite: known.isOffSite,
            problem: failure?.message, hint: failure?.hint, isFull: status.writability.value == .full,
            chunks: held?.wholeChunks ?? 0, sealedBytes: held?.holder.sealedBytes ?? 0,
            lackingChunks: store.role == nil ? 0 : summary.lacking(at: store.id),
            unprovedChunks: held?.holder.replicas.unproved ?? 0,
            isCurrent: isCurrent && store.role != nil && record.emptiedAt == nil,
            currentAt: record.currentAt?.milliseconds,
            dueAt: known.dueAt(now).milliseconds,
            mayUnplug: store.site.isDisk && !known.isInUse && !status.mayHang && (isCurrent || store.role == nil),
            freeBytes: known.attached == nil ? nil : known.freeBytes, listedAt: record.listedAt?.milliseconds,
            needsOldPhrase: store.role != nil && record.owner != nil && record.owner != phrase,
            sharesDisk: record.sharesDisk, survivesBreakIn: known.survivesBreakIn(at: now))
        if let emptiedAt = record.emptiedAt { destination?.since = emptiedAt.milliseconds }
        if !record.failures.isEmpty { failing = record.failures }
        space = record.space.map { StoreGauge($0, reserve: OwnStore.reserve(sharesDisk: record.sharesDisk)) }
        (awayMaxSeconds, replaces) = (store.awayMax.inSeconds, store.replaces)
        if store.isOffSite { isMarkedOffSite = true }
        (label, uuid) = (record.volume.label, record.volume.uuid)
        if state == .ejected, known.whereabouts == .unmounted { isUnmounted = true }
        if state == .ejected, case .moved(let folder) = known.whereabouts { movedTo = folder }
        // The table learns it only from a refused write, which a process that has just started has not tried yet.
        if status.state == .ready, !isCurrent, lackingChunks > 0, let full = known.reserveFailure {
            (problem, hint, isFull) = (full.message, full.hint, true)
            destination?.state = .full
            destination?.cause = full.message
            destination?.since = nil
        }
        guard !store.site.isDisk else { return }
        bucket = Bucket(
            endpoint: store.site.endpoint, samplePercent: store.samplePercent, sampledBytes: record.sample.bytes,
            sampledChunks: record.sample.chunks, sampledSince: record.sample.since.milliseconds,
            lockSeconds: store.site.lockSeconds, lockedAt: record.lockedAt?.milliseconds,
            lockedUntil: record.lockedUntil?.milliseconds, traits: record.triedAt == nil ? nil : record.traits)
    }
}

extension DestinationRecord {
    /// A call to it may still be blocked, which keeps a disk from being unmounted.
    var mayHang: Bool { state == .unresponsive || reachability.value == .busy }
}

extension StoreStatus.State {
    fileprivate init(_ known: KnownStore) {
        let status = known.status
        self =
            switch status.state {
            case .away: status.reachability.value == .ejected ? .ejected : .unplugged
            case .unresponsive, .emptied, .refused: .failed
            case .ready, .busy, .full, .readOnly:
                known.attached != nil ? .attached : status.reachability.value == .unchecked ? .unchecked : .opening
            }
    }
}
