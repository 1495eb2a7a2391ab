import QuloudCore
import Synchronization

/// The chunks that an owner is placing, kept in memory for the holders that have tickets for them.
final class ChunkOffers: Sendable {
    struct Place: Hashable {
        let mailbox: MailboxID
        let chunk: ChunkID
    }
    struct Entry {
        let sealed: [UInt8]
        var isOnRelay = false
        var addressees: Set<NodeID> = []
        /// Holders that were given the bytes or a source for them, in that order. Each is told only of those before
        /// it, so no two wait for each other.
        var supplied: [NodeID] = []
        /// Holders that had it before this run, as far as the tickets tell.
        var earlier: [NodeID] = []
        var uploaded: Set<NodeID> = []
    }
    private struct State {
        var offers: [Place: Entry] = [:]
        var heardAt: [NodeID: Duration] = [:]
        var relayedAt: [NodeID: Duration] = [:]
        /// Holders whose lines are busy with other backups, going by their latest requests.
        var busy: Set<NodeID> = []
        var uploads = 0
        var interruptions = 0
        /// What is being sent, by run.
        var sending: [(mailbox: MailboxID, task: Task<Void, Never>)] = []
    }

    /// A holder that has asked for nothing for so long is not using its link.
    private static let lately: Duration = .seconds(20)

    private let state = Mutex(State())

    subscript(place: Place) -> Entry? { state.withLock { $0.offers[place] } }

    var isUploading: Bool { state.withLock { $0.uploads > 0 } }
    /// Some chunk with a ticket has yet to leave this machine.
    var hasBacklog: Bool {
        state.withLock { $0.offers.values.contains { !$0.addressees.isEmpty && $0.uploaded.isEmpty && !$0.isOnRelay } }
    }
    var interruptions: Int { state.withLock(\.interruptions) }

    /// - Parameter isLost: it was offered before, and the relay has lost or replaced it.
    func add(_ chunk: Offer.Chunk, at place: Place, isLost: Bool) {
        state.withLock { state in
            state.offers[place, default: Entry(sealed: chunk.sealed)].earlier = chunk.earlier
            if isLost { state.offers[place]?.isOnRelay = false }
        }
    }

    func change(_ place: Place, _ edit: (inout Entry) -> Void) {
        state.withLock { state in
            guard var offer = state.offers[place] else { return }
            edit(&offer)
            state.offers[place] = offer
        }
    }

    func remove(_ chunks: [ChunkID], in mailbox: MailboxID) {
        state.withLock { state in
            for chunk in chunks { state.offers[Place(mailbox: mailbox, chunk: chunk)] = nil }
        }
    }

    func close(_ mailbox: MailboxID) {
        let sending = state.withLock { state in
            state.offers = state.offers.filter { $0.key.mailbox != mailbox }
            return state.sending.filter { $0.mailbox == mailbox }
        }
        for (_, task) in sending { task.cancel() }
    }

    /// Runs `upload`, and cancels it if the mailbox is closed first. Returns whether it ran to its end.
    func whileOpen(_ mailbox: MailboxID, _ upload: @escaping @Sendable () async -> Void) async -> Bool {
        let task = state.withLock { state in
            let task = Task { await upload() }
            state.sending.append((mailbox, task))
            return task
        }
        await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
        state.withLock { $0.sending.removeAll { $0.task == task } }
        return !task.isCancelled
    }

    /// Whether a linked holder can be left to fetch the chunk itself: not if its ticket is repeated while it asks for
    /// nothing.
    func trusts(_ holder: NodeID, with place: Place, now: Duration) -> Bool {
        state.withLock { state in
            state.offers[place]?.addressees.contains(holder) != true
                || state.heardAt[holder].map { now - $0 < Self.lately } == true
        }
    }

    /// The link to a holder has ended.
    func interrupt(_ holder: NodeID) {
        state.withLock { state in
            if state.offers.values.contains(where: { $0.addressees.contains(holder) }) { state.interruptions += 1 }
        }
    }

    /// The holders that should get a chunk before a busy one does, which has `waited` so long for that.
    func awaited(before holder: NodeID, at place: Place, waited: Duration, now: Duration) -> [NodeID] {
        state.withLock { state in
            guard let offer = state.offers[place], offer.addressees.contains(holder), !offer.isOnRelay,
                !offer.supplied.contains(holder),
                waited < SupplyRule.patience(hasSource: !offer.supplied.isEmpty || !offer.earlier.isEmpty)
            else { return [] }
            state.busy.insert(holder)
            return offer.addressees.subtracting(state.busy).subtracting(offer.supplied).sorted().filter { other in
                waited < .seconds(1) || state.heardAt[other].map { now - $0 < Self.lately } == true
            }
        }
    }

    /// Decides how a holder gets a chunk, and notes that; nil if it has no ticket for it.
    func way(for request: ChunkRequest, from holder: NodeID, isLocal: Bool, now: Duration) -> SupplyRule.Way? {
        let place = Place(mailbox: request.mailbox, chunk: request.chunk)
        return state.withLock { state in
            guard var offer = state.offers[place], offer.addressees.contains(holder) else { return nil }
            let others = offer.addressees.subtracting([holder])
            var facts = SupplyRule.Facts()
            // The last in the chain has not passed it on yet, so no holder uploads it twice.
            let sources = offer.supplied.prefix { $0 != holder }.reversed() + offer.earlier.filter { $0 != holder }
            if request.source == .any { state.busy.remove(holder) }
            let busy = state.busy
            facts.sources = sources.filter { !busy.contains($0) } + sources.filter(busy.contains)
            (facts.isLocal, facts.isOnRelay, facts.others) = (isLocal, offer.isOnRelay, others.count)
            facts.isRelayExpected = others.contains { state.relayedAt[$0].map { now - $0 < Self.lately } == true }
            let way = SupplyRule.way(for: request, facts)
            if way != .relay, !offer.supplied.contains(holder) { offer.supplied.append(holder) }
            if request.source == .ownerOrRelay { state.relayedAt[holder] = way == .relay ? now : nil }
            (state.offers[place], state.heardAt[holder]) = (offer, now)
            return way
        }
    }

    /// Counts as an upload only the first time, or a holder could keep a run from ever giving up on it.
    func uploading(_ place: Place, to holder: NodeID, _ upload: () async -> Void) async {
        let isFirst = state.withLock { state in
            guard state.offers[place]?.uploaded.insert(holder).inserted == true else { return false }
            state.uploads += 1
            return true
        }
        await upload()
        if isFirst { state.withLock { $0.uploads -= 1 } }
    }
}
