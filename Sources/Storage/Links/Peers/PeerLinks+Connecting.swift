import QuloudCore
import QuloudCrypto
import Synchronization

/// When links are made: for work that needs one, for a peer that asks, and to keep those that there were.
extension PeerLinks {
    /// How long work waits for the first attempt before it takes the relay.
    private static let patience: Duration = .seconds(3)

    enum Waiting {
        case never
        /// Unless the last attempt failed, in this process or an earlier one.
        case ifPromising
        /// Unless the last attempt in this process failed.
        case once
    }

    /// The link to a holder. If there is none, an attempt starts when one is due.
    func holderSession(_ peer: NodeID, waiting: Waiting) async -> LinkSession? {
        if let session = holderSession(peer) { return session }
        guard let attempt = attempt(peer), waiting != .never,
            state.withLock({ $0.peers[peer]?.obstacle == .untried }),
            waiting == .once || book.value.peers[peer]?.isRelayed != true
        else { return holderSession(peer) }
        await wait(for: attempt)
        return holderSession(peer)
    }

    /// The link for a request. `.once` means that the relay is away, and then any request may open one.
    func session(with peer: NodeID, for kind: QuestionKind, waiting: Waiting) async -> LinkSession? {
        // The relay comes first, because only it tells at once that a node without a holder is not listening.
        if waiting == .once, !OpeningRule.needsHolder(kind) { return await daemonSession(peer) }
        let peers = state.withLock(\.members.count)
        guard waiting == .once || OpeningRule.opensLink(kind, amongPeers: peers) else { return holderSession(peer) }
        return await holderSession(peer, waiting: waiting)
    }

    /// A link to a node's daemon, whether or not that is a holder. Only a daemon listens, and so has addresses.
    private func daemonSession(_ peer: NodeID) async -> LinkSession? {
        func linked() -> LinkSession? { sessions(with: peer).first { $0.hello?.addresses.isEmpty == false } }
        if let session = holderSession(peer) ?? linked() { return session }
        return await holderSession(peer, waiting: .once) ?? linked()
    }

    /// Whether any holder is linked, after trying those that were before.
    package func reachesAnyHolder() async -> Bool {
        let known = kept
        // Ask all of them even if one is linked: a survey of a few would miss what the others hold.
        await withTaskGroup(of: Void.self) { group in
            for peer in known { group.addTask { [self] in _ = await holderSession(peer, waiting: .once) } }
        }
        return !holderSessions.isEmpty
    }

    /// Tries the members that have no link, however lately that failed, and waits a moment for the outcome.
    package func survey() async {
        let unlinked = members.sorted().filter { sessions(with: $0).isEmpty }.prefix(OpeningRule.keptMax)
        let attempts = unlinked.compactMap { attempt($0, isForced: true) }
        // A port may have been opened since.
        let punched = punchedPeers.sorted().prefix(OpeningRule.keptMax)
        for peer in punched { spawn { [self] in await replacePunched(peer) } }
        if !punched.isEmpty { try? await time.sleep(for: Self.patience / 2) }
        for attempt in attempts { await wait(for: attempt) }
    }

    /// Restores the links that there were, until cancelled. A holder behind NAT can be reached without the broker only
    /// over a link that it keeps open.
    package func run() async {
        while !Task.isCancelled {
            let woken = Promise<Void>()
            state.withLock { $0.wake = woken }
            var pause: Duration = .seconds(3600)
            let isRefused = settings.isRefused()
            for peer in kept {
                let (known, isRelayAway) = state.withLock { ($0.peers[peer] ?? Peer(), $0.isRelayAway) }
                let isUrgent = isRelayAway && !isRefused
                guard known.sessions.isEmpty, known.attempt == nil,
                    let due = isUrgent ? known.redial.nextAttemptWithoutRelay : known.redial.nextIdleAttempt
                else { continue }
                let left = due - time.uptime
                if left > .zero { pause = min(pause, left) } else { attempt(peer, isForced: true) }
            }
            try? await woken.wait(atMost: pause, time)
        }
    }

    /// The broker went or came back, so peers that could not be reached are worth another try.
    package func noteRelay(isAway: Bool) {
        state.withLock { $0.isRelayAway = isAway }
        // A new public address cuts the links along with the broker's connection, and nothing else tells of it.
        for session in allSessions { session.watch() }
        retryAll()
    }

    /// This machine's addresses have changed, which may have cut its links and may allow others.
    package func noteMove() {
        let hello = hello
        for session in allSessions {
            session.post(.hello(hello))
            session.watch()
        }
        retryAll()
    }

    /// LAN discovery has seen a member. Anybody on the LAN can claim that, so it is only a place to dial.
    package func found(_ peer: NodeID, at endpoint: Endpoint) {
        guard members.contains(peer), settings.network().isLocal(endpoint.ip),
            !sessions(with: peer).contains(where: \.isLocal)
        else { return }
        spawn { [self] in _ = await dial(peer, at: [.endpoint(endpoint)]) }
    }

    /// Links to whichever node listens at an address that the operator typed, and trusts it like a member from then
    /// on. It fails until that node's operator has admitted this one.
    package func connect(toRescuer address: LinkAddress) async throws(LinkError) -> NodeID {
        var failure = LinkError(.refused, "the name does not resolve to a usable address")
        for endpoint in await endpoints(of: address, allowsLoopback: true) {
            do throws(LinkError) {
                let link = try await carrier.dial(endpoint, expecting: nil)
                let before = state.withLock { $0.members.updateValue([.hold], forKey: link.peer) }
                do throws(LinkError) { try await adopt(link, isIncoming: false) } catch {
                    state.withLock { $0.members[link.peer] = before }
                    throw error
                }
                remember(link.peer) { entry in
                    entry.isRescuer = true
                    entry.addresses = [address] + entry.addresses.filter { $0 != address }
                }
                return link.peer
            } catch {
                if failure.kind != .closed { failure = error }
            }
        }
        throw failure
    }

    /// What a linked peer says that its addresses are.
    package func addresses(toldBy peer: NodeID) -> [LinkAddress] {
        sessions(with: peer).flatMap { $0.hello?.addresses ?? [] }
    }

    /// Answers a `link` request, and dials back, since the other side may be unable to reach this one.
    func answer(linkRequest question: Question) async -> [UInt8]? {
        if let request = try? PunchRequest.parse(question.request) { return await answer(request, in: question) }
        guard let peer = question.sender, members.contains(peer),
            let request = try? LinkRequest.parse(question.request),
            (try? request.context.check(at: node, question: question, now: time.now)) != nil
        else { return nil }
        let (askedAt, theirs) = (time.uptime, request.hello)
        let isDue = state.withLock { state in
            if let last = state.peers[peer]?.dialledAt, askedAt - last < .seconds(2) { return false }
            state.peers[peer, default: Peer()].dialledAt = askedAt
            return true
        }
        if isDue, !theirs.addresses.isEmpty {
            spawn { [self] in
                learn(theirs.addresses, of: peer)
                // The other side's head start avoids two links where both are reachable.
                try? await time.sleep(for: .milliseconds(300))
                let isLinked = sessions(with: peer).contains {
                    $0.hello?.incarnation == theirs.incarnation && $0.openedAt >= askedAt
                }
                guard !isLinked, await !dialEverywhere(peer, at: theirs.addresses) else { return }
                state.withLock { $0.peers[peer]?.obstacle = .unreachable }
            }
        }
        return LinkResponse(node: node, addresses: hello.addresses).signed(
            by: identity, request: SHA256.hash(question.request))
    }

    /// The peers that were linked most recently.
    private var kept: [NodeID] {
        let (members, peers) = (members, book.value.peers)
        return peers.filter { $0.value.linkedOn > 0 && members.contains($0.key) }
            .sorted { ($0.value.linkedOn, $0.key) > ($1.value.linkedOn, $1.key) }.prefix(OpeningRule.keptMax).map(\.key)
    }

    private func retryAll() {
        state.withLock { state in
            for peer in state.peers.keys {
                state.peers[peer]?.redial = RedialRule()
                state.peers[peer]?.obstacle = .untried
            }
        }
        wake()
    }

    private func wait(for attempt: Attempt) async {
        let left = attempt.since + Self.patience - time.uptime
        if left > .zero { try? await attempt.isOver.wait(atMost: left, time) }
    }

    /// The attempt that is under way, or a new one if that is due.
    @discardableResult
    private func attempt(_ peer: NodeID, isForced: Bool = false) -> Attempt? {
        let now = time.uptime
        let (attempt, isNew): (Attempt?, Bool) = state.withLock { state in
            guard state.members[peer] != nil, !state.isClosed else { return (nil, false) }
            let known = state.peers[peer] ?? Peer()
            if let attempt = known.attempt { return (attempt, false) }
            guard isForced || known.redial.allowsAttempt(at: now, isRelayAway: state.isRelayAway)
            else { return (nil, false) }
            let attempt = Attempt(since: now)
            state.peers[peer, default: Peer()].attempt = attempt
            return (attempt, true)
        }
        if let attempt, isNew { spawn { [self] in await carryOut(attempt, for: peer) } }
        return attempt
    }

    private func carryOut(_ attempt: Attempt, for peer: NodeID) async {
        let obstacle = await connect(peer, until: attempt.isOver)
        let (now, hasLink) = (time.uptime, !sessions(with: peer).isEmpty)
        // A link to a node that is no holder is of no use to the work that asked, which must not ask again at once.
        let hasFailed = holderSession(peer) == nil
        state.withLock { state in
            state.peers[peer]?.attempt = nil
            guard hasFailed else { return }
            state.peers[peer]?.redial.failed(at: now)
            state.peers[peer]?.obstacle = obstacle
        }
        attempt.isOver.fulfil(.success(()))
        // During an outage a failure says nothing about the peer.
        if !hasLink, !Task.isCancelled, !state.withLock(\.isRelayAway) { remember(peer) { $0.isRelayed = true } }
        wake()
    }
}
