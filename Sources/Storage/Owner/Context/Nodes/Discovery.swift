import QuloudCore
import QuloudRuntime

/// Finds out which holders are there, and compares its clock with theirs. There is no list of peers: every node that hears
/// the question may answer.
package struct Discovery: Sendable {
    let context: OwnerContext
    let patience: Duration

    /// - Parameter patience: how long it listens; as the settings say if not given.
    package init(_ context: OwnerContext, patience: Duration? = nil) {
        self.context = context
        self.patience = patience ?? context.settings.placement.discovery
    }

    /// Announcements with valid signatures, one for each node, this daemon's own left out; most free space first.
    /// - Parameters:
    ///   - expected: it ends as soon as all of these have answered; without any it listens for the whole time.
    ///   - first: gets those with room as soon as there are `quorum` of them.
    ///   - isForThem: nobody else is heard, so that others cannot crowd them out; and since they alone are not to decide what the time
    ///     is, clocks are not compared.
    ///   - endsAlarms: in a large network, no node is to miss this owner until it is asked by name.
    package func holders(
        expecting expected: Set<NodeID> = [], quorum: Int = .max, isForThem: Bool = false, endsAlarms: Bool = false,
        first: @escaping @Sendable ([Announcement]) async -> Void = { _ in }
    ) async throws -> [Announcement] {
        let (group, wanted) = (try await context.holderGroup(), context.settings.missedAfter)
        // Most nodes of a large network seldom hear from this owner, and would miss it without reason.
        var span: Duration? = wanted
        if wanted > .zero, group.isLarge || group.known.isEmpty { span = group.isLarge && endsAlarms ? .zero : nil }
        let (found, leads) = try await gather(expecting: expected, quorum: quorum, first: first) { [span] in
            try await listen(to: isForThem ? expected : nil, missedAfter: span, $0)
        }
        guard !isForThem else { return found }
        context.destinations.update { $0.expectedAnswers = max(found.count, 1) }
        try await compare(leads)
        if wanted > .zero, !group.isLarge, !found.isEmpty, !context.isReader {
            try await correctAlarms(after: span, found, group)
        }
        return found
    }

    /// The answers have shown the size of the network, which the request had to guess.
    private func correctAlarms(after sent: Duration?, _ found: [Announcement], _ group: HolderGroup) async throws {
        let isLarge = group.isLarge(with: found)
        let span = isLarge ? .zero : context.settings.missedAfter
        guard span != sent ?? .zero else { return }
        _ = try await gather(expecting: Set(found.map(\.node))) {
            try await listen(to: nil, missedAfter: span, $0)
        }
        if isLarge { _ = try await ask(group.holding, of: group) }
    }

    /// Collects the announcements that `listen` hears, and by how much this machine's clock is ahead of each.
    func gather(
        expecting expected: Set<NodeID>, quorum: Int = .max,
        first: @escaping @Sendable ([Announcement]) async -> Void = { _ in },
        listen: @escaping @Sendable (@escaping @Sendable (Announcement) -> Void) async throws -> Void
    ) async throws -> (answers: [Announcement], leads: [NodeID: Duration]) {
        let found = Gathered<Announcement>()
        let leads = Gathered<(NodeID, Duration)>()
        let areHere = Promise<Void>()
        let (time, asked) = (context.time, context.time.now)
        let listening = Task {
            do {
                try await listen { one in
                    leads.add((one.node, ClockRule.lead(asked: asked, answered: time.now, other: one.time)))
                    let all = found.add(one)
                    // Neither holders at this site nor strangers may get the first chunks for being fast.
                    let takers = all.filter {
                        $0.takesChunks && !context.settings.isThisSite($0.label) && context.kind(of: $0.node).isTrusted
                    }
                    if takers.count == quorum, takers.last?.node == one.node {
                        Task { await first(Self.sorted(takers)) }
                    }
                    if !expected.isEmpty, expected.isSubset(of: all.map(\.node)) { areHere.fulfil(.success(())) }
                }
                areHere.fulfil(.success(()))
            } catch {
                areHere.fulfil(.failure(error))
            }
        }
        defer { listening.cancel() }
        try await areHere.value()
        return (Self.sorted(found.all), Dictionary(leads.all, uniquingKeysWith: { first, _ in first }))
    }

    /// The holders that have room. One on a slow line can miss the usual wait every time, so those that were here
    /// lately get a longer one, unless they are known to be offline.
    package func takers() async throws -> Set<NodeID> {
        var found = try await holders()
        let offline = try await context.catalog.silences().filter { $0.value.missedAt != nil }.keys
        let late = try await seenLately().subtracting(offline).subtracting(
            context.destinations.nodes(where: \.isRemoved)
        )
        .subtracting(found.map(\.node))
        if !late.isEmpty {
            found += try await Discovery(context, patience: patience * 4).holders(expecting: late, isForThem: true)
        }
        return Set(found.filter(\.takesChunks).map(\.node))
    }

    /// The words of those count that proved to hold chunks of this owner: other ids cost nothing, and receipts little. Where there are
    /// none yet, the broker has to agree before this machine's clock is held to be wrong.
    func compare(_ leads: [NodeID: Duration]) async throws {
        context.clock.noteForReading(leads)
        let nodes = try await context.catalog.summary().byNode
        let proved = Set(nodes.filter { $0.replicas.valid > 0 }.map(\.node.id))
        let friends = leads.filter { context.kind(of: $0.key).isTrusted }
        var words = friends.filter { proved.contains($0.key) }
        if friends.isEmpty, leads.values.contains(where: ClockRule.isOff) {
            // Strangers have no vote: they count only where they repeat what the broker says.
            let lead = try await context.leadOverBroker()
            words = leads.filter { !ClockRule.isOff($0.value - lead) }
        } else if words.isEmpty {
            words = friends.isEmpty ? leads : friends
            if case .own = ClockRule.judge(leads, words: words),
                ClockRule.isOff(try await context.leadOverBroker()) == false
            {
                return
            }
        }
        context.clock.note(leads, words: words)
    }

    /// The nodes that were here lately, if there are enough of them: when all of them have answered, waiting for others would
    /// only cost time. Who is new and slow is met by the daemon, which looks around regularly.
    func expected() async throws -> Set<NodeID> {
        let nodes = try await seenLately()
        return nodes.count >= context.settings.places ? nodes : []
    }

    private func seenLately() async throws -> Set<NodeID> {
        let lately = context.time.now.advanced(by: .zero - .seconds(3 * 86_400))
        return Set(
            try await context.catalog.nodes().filter { $0.lastSeen > lately && $0.id != context.ownNode }.map(\.id))
    }

    private static func sorted(_ found: [Announcement]) -> [Announcement] {
        found.sorted { ($0.freeBytes, $0.node) > ($1.freeBytes, $1.node) }
    }

    /// - Parameter span: nil leaves the node's alarm for this owner as it is.
    func request(_ head: RequestContext, missedAfter span: Duration?) -> [UInt8] {
        let span = context.settings.rehearsal == nil ? span : nil
        return OpenRequest(.announceRequest, context: head, body: span.map(OpenRequest.missed) ?? []).encoded
    }

    private func listen(
        to these: Set<NodeID>?, missedAfter span: Duration?, _ each: @Sendable (Announcement) -> Void
    ) async throws(FabricError) {
        let (ownNode, heard) = (context.ownNode, Heard<NodeID>())
        try await context.peers.askAll(.announce, patience: patience) {
            request($0, missedAfter: span)
        } accept: { answer, request -> Announcement? in
            guard let announcement = try? Announcement.verified(answer, request: request) else { return nil }
            if announcement.node == ownNode { context.destinations.update { $0.hasOwnHolder = true } }
            guard announcement.node != ownNode, these?.contains(announcement.node) ?? true,
                context.believes(announcement.node, labelled: announcement.label),
                heard.isNew(announcement.node)
            else { return nil }
            each(announcement)
            return announcement
        }
    }
}

extension [Announcement] {
    /// Of those that want copies moved away.
    var notices: [NodeID: LeaveNotice] {
        Dictionary(compactMap { one in one.notice.map { (one.node, $0) } }, uniquingKeysWith: { $1 })
    }
}

extension Announcement {
    package func known(at moment: Timestamp) -> KnownNode {
        KnownNode(id: node, agreementKey: agreementKey, label: label, lastSeen: moment)
    }
    /// Has room for at least a few chunks, and stays.
    package var takesChunks: Bool { notice == nil && freeBytes >= Int64(4 * Limits.sealedChunkSizeMax) }
}
