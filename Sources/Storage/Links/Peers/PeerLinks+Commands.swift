import QuloudCore
import QuloudCrypto

/// A command that runs beside its daemon has no port of its own, so a holder behind NAT cannot dial it. It links to the
/// daemon instead, which passes its questions on over the link that it has.
extension PeerLinks {
    private static let linked = LinkMessage.answer([1])
    private static let linkedOnLAN = LinkMessage.answer([2])

    /// Tells commands where the daemon accepts their links.
    package func noteOwnEndpoint(_ endpoint: Endpoint) {
        remember { $0.peers[node, default: AddressBook.Entry()].worked = endpoint }
    }

    /// The command's side. True if there is a link afterwards.
    func connectThroughDaemon(to peer: NodeID) async -> Bool {
        guard settings.isBesideDaemon, let endpoint = book.value.peers[node]?.worked else { return false }
        do throws(LinkError) {
            let link = try await carrier.dial(endpoint, expecting: node)
            try await adopt(DaemonLink(link, peer: peer), isIncoming: true) { session throws(LinkError) in
                let response = try await session.request(.question(.link, peer.value.bytes), timeout: .seconds(5))
                guard response?.message == Self.linked || response?.message == Self.linkedOnLAN else {
                    throw LinkError(.refused, "the daemon has no link")
                }
                session.leadsToLAN.set(response?.message == Self.linkedOnLAN)
            }
            return true
        } catch { return false }
    }

    /// The daemon's side. The first request names the holder, and all others are for that holder.
    func serveCommand(on link: any Link) async {
        let session = LinkSession(link, isIncoming: true, isLocal: true, time: time)
        let (target, isOver) = (Latest<NodeID?>(nil), Promise<Void>())
        let handlers = LinkSession.Handlers(
            hello: { _, _ in },
            request: { [self] session, request, id in
                guard case .question(let kind, let bytes) = request else { return }
                if kind == .link { target.set(Bytes32(bytes).map { NodeID($0) }) }
                guard let peer = target.value, let onward = await holderSession(peer, waiting: .once) else {
                    return session.close(LinkError(.closed, "there is no link to that holder"))
                }
                guard kind != .link else {
                    return await session.respond(onward.isLocal ? Self.linkedOnLAN : Self.linked, to: id)
                }
                do throws(LinkError) {
                    guard let response = try await onward.request(request, timeout: LinkPace.longest) else { return }
                    await session.respond(response.message, to: id)
                } catch {
                    if !Task.isCancelled { session.close(error) }
                }
            }, closed: { _, _ in isOver.fulfil(.success(())) })
        // Without addresses, which the command would take for the holder's.
        try? await session.open(saying: LinkHello(incarnation: 0, serves: true, addresses: []), handlers)
        try? await isOver.value()
        session.close(LinkError(.closed, "this node is stopping"))
    }
}

/// A link to the daemon that stands for its link to `peer`.
private final class DaemonLink: Link {
    let peer: NodeID
    private let link: any Link

    init(_ link: any Link, peer: NodeID) { (self.link, self.peer) = (link, peer) }

    var remote: Endpoint { link.remote }
    var progress: UInt64 { link.progress }

    func start(
        receive: @escaping @Sendable (LinkFrame, Duration) -> Void, closed: @escaping @Sendable (LinkError) -> Void
    ) { link.start(receive: receive, closed: closed) }

    func post(_ frame: LinkFrame) { link.post(frame) }
    func send(_ frame: LinkFrame) async throws(LinkError) { try await link.send(frame) }
    /// The daemon spreads what it passes on, and knows whether that leaves the LAN.
    func spread(by flow: EvenFlow) {}
    func close() { link.close() }
}
