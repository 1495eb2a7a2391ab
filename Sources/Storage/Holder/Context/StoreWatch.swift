import QuloudCore
import Synchronization

/// Whether blobs are gone one by one, or so many at once that it is the volume: pure.
package struct GoneRule: Sendable {
    /// How many looks count, the last ones.
    package static let window = 64
    /// With so many of them in vain, none is judged any more.
    package static let doubtFrom = 32

    private var looks: [Bool] = []

    package var gone: Int { looks.count { $0 } }
    package var isDoubtful: Bool { gone >= Self.doubtFrom }

    package mutating func look(isGone: Bool) {
        if looks.count == Self.window { looks.removeFirst() }
        looks.append(isGone)
    }
}

/// The health of a holder's store as a whole, for members, strangers and own stores alike.
///
/// The store is *absent* while the medium says so, and *hung* if that is because it missed its deadline. It is
/// *unreadable* when no sampled blob can be read, and *misses files* when most that were looked for are gone. Each of
/// these ends with the next call that shows otherwise. It is *unwritable* after a failed write, until it is opened
/// again. During any fault, nothing new is taken.
package final class StoreWatch: Sendable {
    private struct State {
        var gone = GoneRule()
        var gonePacks: [PackID] = []
        var absence: BlobStoreError?
        /// Why nothing is written any more until the store is opened again.
        var surrender: String?
        /// Why no blob that was tried could be read.
        var illegibility: String?
        /// Some of the packs that are archived, with what the bucket said. Other packs may be fine.
        var archived: [(pack: PackID, why: String)] = []
        var lossAt: Timestamp?
        var probedAt: Duration?
        var isTroubled = false
        var firstExcuse: Duration?
        var lastProgress = Duration.zero

        var fault: (kind: StoreState.Fault, text: String)? {
            if let absence { return (absence.cause == .unresponsive ? .hung : .absent, absence.description) }
            if let illegibility { return (.unreadable, illegibility) }
            if let surrender { return (.unwritable, surrender) }
            guard gone.isDoubtful else { return nil }
            return (
                .missingFiles,
                "\(gone.gone) of the last \(GoneRule.window) files checked are missing, which suggests a problem "
                    + "with the volume; for now, the node reports no more blobs as lost and accepts no new chunks"
            )
        }
    }
    private let state = Mutex(State())
    private let note: @Sendable (Note) -> Void

    init(note: @escaping @Sendable (Note) -> Void) { self.note = note }

    /// Logs when trouble begins, and when it is over.
    private func update(_ change: (inout State) -> Void) {
        let news = state.withLock { state -> Note? in
            change(&state)
            let trouble = state.fault?.text ?? state.archived.first?.why
            guard (trouble != nil) != state.isTroubled else { return nil }
            state.isTroubled.toggle()
            guard let trouble else { return Note(.storeReadable, subject: "store", "the store is readable again") }
            return Note(.storeTroubled, subject: "store", trouble)
        }
        if let news { note(news) }
    }

    /// What is wrong with the store, in words; `nil` when nothing is.
    package var problem: String? { state.withLock { $0.fault?.text } }

    package var fault: StoreState.Fault? { state.withLock { $0.fault?.kind } }

    /// The uptime at which a blob was last read or written, or a pack deleted.
    package var lastProgress: Duration { state.withLock(\.lastProgress) }

    func advanced(at uptime: Duration) { state.withLock { $0.lastProgress = uptime } }

    /// Why a pack cannot be read although it is there; nil if none is known to be archived.
    package var archival: String? { state.withLock(\.archived.first?.why) }

    var archivedPacks: [PackID] { state.withLock { $0.archived.map(\.pack) } }

    /// So many blobs are gone that it may be the volume. If they are gone for good, a person says so by taking the index away.
    package var isDoubtful: Bool { state.withLock(\.gone.isDoubtful) }

    /// - Parameter isReadable: a bucket returns blobs although it is absent for writes.
    func storeState(isReadable: Bool) -> StoreState {
        state.withLock { state in
            var store = StoreState()
            store.fault = state.absence != nil && isReadable ? .unwritable : state.fault?.kind
            store.lossAt = state.lossAt
            store.isArchived = !state.archived.isEmpty || state.absence?.isArchived == true
            if store.fault != nil { store.condition = .readOnly }
            if state.absence != nil && !isReadable || state.illegibility != nil || state.gone.isDoubtful {
                store.condition = .unusable
            }
            return store
        }
    }

    /// Whether to look at other blobs after one has failed. Once a minute tells enough.
    func mayProbe(at uptime: Duration) -> Bool {
        state.withLock { state in
            if let last = state.probedAt, uptime - last < .seconds(60) { return false }
            state.probedAt = uptime
            return true
        }
    }

    /// Many blobs are gone. Owners audit all that they have here for it, which finds more: that is the same loss.
    func lostMany(at now: Timestamp) {
        state.withLock { state in
            if state.lossAt?.isWithin(.seconds(6 * 3600), before: now) == true { return }
            state.lossAt = now
        }
    }

    /// Like a loss, the first one has owners prove their copies again, so that only those count that can be read.
    func isArchived(_ pack: PackID, _ why: String, at now: Timestamp) {
        if archival == nil { lostMany(at: now) }
        update { state in
            let isNew = !state.archived.contains { $0.pack == pack }
            if isNew, state.archived.count < GoneRule.window { state.archived.append((pack, why)) }
        }
    }

    /// The pack has answered, or is gone.
    func isUnarchived(_ pack: PackID) {
        update { state in
            guard let index = state.archived.firstIndex(where: { $0.pack == pack }) else { return }
            state.archived.remove(at: index)
            state.illegibility = nil
        }
    }

    func cannotRead(_ why: String) { update { $0.illegibility = "no blob that was tried can be read: \(why)" } }

    /// Returns for how long every challenge has found the store unable to prove anything.
    func challenged(at uptime: Duration, canProve: Bool) -> Duration {
        state.withLock { state in
            state.firstExcuse = canProve ? nil : state.firstExcuse ?? uptime
            return uptime - (state.firstExcuse ?? uptime)
        }
    }

    /// A blob was there, right or wrong.
    /// - Parameter endsAbsence: false for a bucket, which may return blobs while it refuses new ones.
    func answered(endsAbsence: Bool) {
        update { state in
            if endsAbsence { state.absence = nil }
            state.illegibility = nil
            state.gone.look(isGone: false)
        }
    }

    /// The store is there.
    func isPresent() { update { $0.absence = nil } }

    /// The store said that it is not there. A call that was given up while the disk spun up says nothing.
    func isAbsent(_ error: BlobStoreError) {
        if error.cause != .busy { update { $0.absence = error } }
    }

    /// Disk or index failed so that nothing more can be taken.
    func gaveUp(_ why: String) {
        update { $0.surrender = "\(why); check the disk; the node resumes once it can write again, or after a restart" }
    }

    /// A blob that should be there is not. Returns whether that may be judged.
    func isGone(_ pack: PackID) -> Bool {
        update { state in
            // All blobs of a pack go with one file, which says no more of the volume than one blob does.
            guard !state.gonePacks.contains(pack) else { return }
            state.gonePacks = state.gonePacks.suffix(GoneRule.window) + [pack]
            state.gone.look(isGone: true)
        }
        return !isDoubtful
    }
}
