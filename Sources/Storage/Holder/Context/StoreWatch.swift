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
/// The store is *hung* while calls wait and none returns, and *absent* while the medium says so. It is *unreadable*
/// when no sampled blob can be read, and *misses files* when most that were looked for are gone. Each of these ends
/// with the next call that shows otherwise. It is *unwritable* after a failed write, until it is opened again. During
/// any fault, nothing new is taken.
package final class StoreWatch: Sendable {
    package enum Change: Sendable, Equatable {
        case trouble(String)
        case over
    }
    private struct State {
        var gone = GoneRule()
        var gonePacks: [PackID] = []
        var absence: String?
        /// Why nothing is written any more until the node is started again.
        var surrender: String?
        /// Why no blob that was tried could be read.
        var illegibility: String?
        var isAbsenceArchival = false
        /// Some of the packs that are archived, with what the bucket said. Other packs may be fine.
        var archived: [(pack: PackID, why: String)] = []
        var lossAt: Timestamp?
        var probedAt: Duration?
        var told: String?
        var firstExcuse: Duration?

        var calls = PendingCalls()
        var hung: PendingCalls.Kind?
        var failuresInARow = 0
        var isClosed = false

        var fault: (kind: StoreState.Fault, text: String)? {
            if hung != nil { return (.hung, StoreWatch.hangText) }
            if let absence { return (.absent, absence) }
            if let illegibility { return (.unreadable, illegibility) }
            if let surrender { return (.unwritable, surrender) }
            guard gone.isDoubtful else { return nil }
            return (
                .missingFiles,
                "\(gone.gone) of the last \(GoneRule.window) files checked are missing, which suggests a problem "
                    + "with the volume; for now, the node reports no more blobs as lost and accepts no new chunks"
            )
        }

        /// What is to be said, the first time.
        mutating func change() -> Change? {
            let trouble = fault?.text ?? archived.first?.why
            guard (trouble != nil) != (told != nil) else { return nil }
            told = trouble
            return trouble.map { .trouble($0) } ?? .over
        }
    }
    private let state = Mutex(State())
    private let time: any TimeSource
    private let hangsAfter: Duration?

    package static let hangText = "the disk does not respond; check it, and the node resumes by itself"

    init(time: any TimeSource, hangsAfter: Duration?) { (self.time, self.hangsAfter) = (time, hangsAfter) }

    /// A hang is found by whoever asks next, so an idle holder needs no timer.
    private func current<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
        let now = time.uptime
        return state.withLock { state in
            state.hung = hangs(.read, state.calls, at: now) ? .read : hangs(.write, state.calls, at: now) ? .write : nil
            return body(&state)
        }
    }

    private func hangs(_ kind: PendingCalls.Kind, _ calls: PendingCalls, at uptime: Duration) -> Bool {
        guard let hangsAfter, let stall = calls.stall(of: kind, at: uptime) else { return false }
        return stall >= hangsAfter
    }

    /// Runs a call to the medium, unless calls of its kind hang or the holder is closed.
    func counting<Value>(
        _ kind: PendingCalls.Kind, _ call: () async throws(BlobStoreError) -> Value
    ) async throws(BlobStoreError) -> Value {
        let start = time.uptime
        let refusal = state.withLock { state -> String? in
            if state.isClosed { return "the store is closed" }
            if hangs(kind, state.calls, at: start) { return Self.hangText }
            state.calls.begin(kind, at: start)
            return nil
        }
        if let refusal { throw BlobStoreError(.absent, refusal) }
        defer {
            let end = time.uptime
            state.withLock { $0.calls.end(kind, at: end) }
        }
        return try await call()
    }

    /// Whether calls are under way, and have last begun or returned within `period`.
    func isAdvancing(within period: Duration) -> Bool {
        let now = time.uptime
        let stalls = state.withLock { [$0.calls.stall(of: .read, at: now), $0.calls.stall(of: .write, at: now)] }
        return stalls.compactMap(\.self).max().map { $0 < period } ?? false
    }

    /// The uptime at which a call to the packs last returned.
    package var lastProgress: Duration { state.withLock(\.calls.returnedAt) }

    func close() { state.withLock { $0.isClosed = true } }

    /// Returns how many batches in a row have failed.
    func failedToStore() -> Int {
        state.withLock { state in
            state.failuresInARow += 1
            return state.failuresInARow
        }
    }

    func stored() { state.withLock { $0.failuresInARow = 0 } }

    package var fault: StoreState.Fault? { current { $0.fault?.kind } }

    /// What is wrong with the store, in words; `nil` when nothing is.
    package var problem: String? { current { $0.fault?.text } }

    /// Why a pack cannot be read although it is there; nil if none is known to be archived.
    package var archival: String? { state.withLock(\.archived.first?.why) }

    var archivedPacks: [PackID] { state.withLock { $0.archived.map(\.pack) } }

    /// So many blobs are gone that it may be the volume. If they are gone for good, a person says so by taking the index away.
    package var isDoubtful: Bool { state.withLock(\.gone.isDoubtful) }

    /// - Parameter isReadable: a bucket returns blobs although it is absent for writes.
    func storeState(isReadable: Bool) -> StoreState {
        current { state in
            var store = StoreState()
            store.fault = state.fault?.kind
            store.lossAt = state.lossAt
            store.isArchived = !state.archived.isEmpty || state.absence != nil && state.isAbsenceArchival
            if store.fault != nil { store.condition = .readOnly }
            if state.hung == .read { store.condition = .unusable }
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
            if let last = state.lossAt, now.since(last) < .seconds(6 * 3600) { return }
            state.lossAt = now
        }
    }

    /// Like a loss, the first one has owners prove their copies again, so that only those count that can be read.
    func isArchived(_ pack: PackID, _ why: String, at now: Timestamp) -> Change? {
        if archival == nil { lostMany(at: now) }
        return current { state in
            let isNew = !state.archived.contains { $0.pack == pack }
            if isNew, state.archived.count < GoneRule.window { state.archived.append((pack, why)) }
            return state.change()
        }
    }

    /// The pack has answered, or is gone.
    func isUnarchived(_ pack: PackID) -> Change? {
        current { state in
            guard let index = state.archived.firstIndex(where: { $0.pack == pack }) else { return nil }
            state.archived.remove(at: index)
            state.illegibility = nil
            return state.change()
        }
    }

    func cannotRead(_ why: String) -> Change? {
        current { state in
            state.illegibility = "no blob that was tried can be read: \(why)"
            return state.change()
        }
    }

    /// Returns for how long every challenge has found the store unable to prove anything.
    func challenged(at uptime: Duration, canProve: Bool) -> Duration {
        state.withLock { state in
            state.firstExcuse = canProve ? nil : state.firstExcuse ?? uptime
            return uptime - (state.firstExcuse ?? uptime)
        }
    }

    /// A blob was there, right or wrong.
    /// - Parameter endsAbsence: false for a bucket, which may return blobs while it refuses new ones.
    package func answered(endsAbsence: Bool = true) -> Change? {
        current { state in
            if endsAbsence { state.absence = nil }
            state.illegibility = nil
            state.gone.look(isGone: false)
            return state.change()
        }
    }

    /// The store is there.
    package func isPresent() -> Change? {
        current { state in
            state.absence = nil
            return state.change()
        }
    }

    /// The store said that it is not there.
    package func isAbsent(_ why: String, isArchived: Bool = false) -> Change? {
        current { state in
            // Calls are refused as absent during a hang, which must not outlast it.
            if state.hung == nil { (state.absence, state.isAbsenceArchival) = (why, isArchived) }
            return state.change()
        }
    }

    /// Disk or index failed so that nothing more can be taken.
    package func gaveUp(_ why: String) -> Change? {
        current { state in
            state.surrender = "\(why); check the disk, and the node resumes once it can write again"
            return state.change()
        }
    }

    /// A blob that should be there is not. Returns whether that may be judged.
    package func isGone(_ pack: PackID) -> (mayJudge: Bool, change: Change?) {
        current { state in
            // All blobs of a pack go with one file, which says no more of the volume than one blob does.
            if !state.gonePacks.contains(pack) {
                state.gonePacks = state.gonePacks.suffix(GoneRule.window) + [pack]
                state.gone.look(isGone: true)
            }
            return (!state.gone.isDoubtful, state.change())
        }
    }
}
