import QuloudCore
import QuloudCrypto
import QuloudRuntime
import Synchronization

/// Links between two nodes without an open port. They agree on a pair of endpoints, through the broker or a member that
/// both are linked to, and dial each other at the same time.
extension PeerLinks {
    private static let arrangingPatience: Duration = .seconds(4)
    private static let lookingPatience: Duration = .milliseconds(1500)
    private static let introducersMax = 3

    /// Peers whose link cannot be made again without a third node.
    package var punchedPeers: Set<NodeID> {
        members.filter { peer in
            let sessions = sessions(with: peer)
            return !sessions.isEmpty && sessions.allSatisfy(\.isPunched)
        }
    }

    // MARK: The node that asks

    /// True if there is a link afterwards.
    /// - Parameter overRelay: the peer has just answered there.
    func punch(_ peer: NodeID, overRelay: Bool) async -> Bool {
        guard let puncher = settings.puncher(), overRelay || !introducers(to: peer).isEmpty else { return false }
        for allowsIPv6 in [true, false] {
            guard !Task.isCancelled, let port = try? await puncher.reservePort() else { break }
            let all = await offer(from: port, asksBroker: overRelay)
            let own = PunchOffer(all.endpoints.filter { allowsIPv6 || !$0.ip.isIPv6 })
            guard let pair = await arrange(own, with: peer, overRelay: overRelay), takeBurst(for: peer) else { break }
            if await burst(pair, from: port, to: peer, chargedTo: peer) {
                // An open port may only have been slower.
                spawn { [self] in await replacePunched(peer) }
                return true
            }
            guard pair.own.ip.isIPv6 else { break }
        }
        return false
    }

    /// Has both sides try the other's port again. A link that comes of it takes the punched one's place.
    func replacePunched(_ peer: NodeID) async {
        let told = try? await exchangeAddresses(with: peer, patience: Self.arrangingPatience)
        _ = await dialEverywhere(peer, at: told ?? book.value.peers[peer]?.addresses ?? [])
    }

    private func introducers(to peer: NodeID) -> [LinkSession] {
        let linked = members.sorted().filter { $0 != peer }.compactMap { sessions(with: $0).first }
        // A member with an open port is the likeliest to have a link to the peer too.
        let open = linked.filter { !$0.isPunched && !$0.isIncoming && !$0.isLocal }
        let others = linked.filter { $0.isPunched || $0.isIncoming || $0.isLocal }
        return Array((open + others).prefix(Self.introducersMax))
    }

    private func arrange(_ own: PunchOffer, with peer: NodeID, overRelay: Bool) async -> PunchRule.Pair? {
        if overRelay, let told = await exchange(own, with: peer),
            let pair = PunchRule.pair(own, with: told, on: settings.network())
        {
            return pair
        }
        for session in introducers(to: peer) {
            let told = await ask(.introduce(peer, own), on: session)
            if let pair = PunchRule.pair(own, with: told, on: settings.network()) { return pair }
        }
        return nil
    }

    private func exchange(_ own: PunchOffer, with peer: NodeID) async -> PunchOffer? {
        let sent = SentRequest(clock: time, entropy: entropy)
        let told = Latest<PunchOffer?>(nil)
        _ = try? await state.withLock(\.exchange)?(
            peer, Self.arrangingPatience,
            { sent.make({ PunchRequest(context: $0, offer: own).encoded }, for: peer, at: $0) },
            { bytes in
                told.set(try? PunchResponse.verified(bytes, from: peer, request: sent.hash))
                return told.value != nil
            })
        return told.value
    }

    /// Empty if the other side does not take part.
    private func ask(_ request: LinkMessage, on session: LinkSession) async -> PunchOffer {
        // On a busy link, a request would wait much longer for an older node, which never answers this one.
        let response = try? await time.limit(Self.arrangingPatience) {
            try await session.request(request, timeout: Self.arrangingPatience)?.message
        }
        guard case .answer(let bytes) = response, let offer = try? PunchOffer(encoded: bytes) else {
            return PunchOffer([])
        }
        return offer
    }

    // MARK: The member in between

    func introduce(_ asker: LinkSession, to peer: NodeID, offering offer: PunchOffer) async -> PunchOffer {
        guard members.contains(peer), let onward = holderSession(peer) ?? sessions(with: peer).first else {
            return PunchOffer([])
        }
        let told = await ask(.introduced(asker.peer, PunchRule.passedOn(offer, from: asker.remote.ip)), on: onward)
        return PunchRule.passedOn(told, from: onward.remote.ip)
    }

    // MARK: The node that is asked

    func answer(_ request: PunchRequest, in question: Question) async -> [UInt8]? {
        guard let peer = question.sender, members.contains(peer),
            (try? request.context.check(at: node, question: question, now: time.now)) != nil
        else { return nil }
        let own = await join(request.offer, of: peer, through: nil)
        return PunchResponse.signed(own, by: identity, request: SHA256.hash(question.request))
    }

    /// Starts to dial, and returns from where.
    /// - Parameter introducer: answers for the offer, since it could have made it up.
    func join(_ theirs: PunchOffer, of peer: NodeID, through introducer: NodeID?) async -> PunchOffer {
        let payer = introducer ?? peer
        guard let puncher = settings.puncher(), members.contains(peer), takeBurst(for: payer),
            let port = try? await puncher.reservePort()
        else { return PunchOffer([]) }
        let own = await offer(from: port, asksBroker: introducer == nil)
        guard let pair = PunchRule.pair(own, with: theirs, on: settings.network()),
            pair.own.ip.scope == .global || introducer != nil
        else { return PunchOffer([]) }
        spawn { [self] in _ = await burst(pair, from: port, to: peer, chargedTo: payer) }
        return PunchOffer([pair.own])
    }

    // MARK: Both

    private func offer(from port: any PunchPort, asksBroker: Bool) async -> PunchOffer {
        var outside: Endpoint?
        if asksBroker, let address = settings.broker().addresses.first {
            let seen = try? await time.limit(Self.lookingPatience) { [self] () -> Endpoint? in
                let broker = await endpoints(of: address, allowsLoopback: false).first { !$0.ip.isIPv6 }
                guard let broker else { return nil }
                return await port.outside(seenBy: broker)
            }
            outside = seen ?? nil
        }
        return PunchRule.offer(port: port.number, outside: outside, own: settings.network())
    }

    private func takeBurst(for peer: NodeID) -> Bool {
        let now = time.uptime
        return state.withLock { $0.punches.take(for: peer, at: now) }
    }

    private func burst(
        _ pair: PunchRule.Pair, from port: any PunchPort, to peer: NodeID, chargedTo payer: NodeID
    ) async -> Bool {
        // With IPv6 the system might choose a temporary address, which the other router does not expect.
        let source = pair.own.ip.isIPv6 ? pair.own.ip : nil
        guard let link = try? await port.punch(to: pair.other, from: source, expecting: peer) else { return false }
        state.withLock { $0.punches.giveBack(for: payer) }
        // The attempt is cancelled as soon as the link is open, which may be before this task has heard of it.
        return (try? await greet(link, isPunched: true).value()) ?? !sessions(with: peer).isEmpty
    }
}
