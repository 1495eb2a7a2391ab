import QuloudCore
import QuloudCrypto
import Synchronization

/// Sends a `link` request to a node over the relay, waiting for at most the given time. False if it got no response.
package typealias AddressExchange =
    @Sendable (NodeID, Duration, @Sendable (ReturnAddress) -> [UInt8], @Sendable ([UInt8]) -> Bool)
    async throws(FabricError) -> Bool

package struct LinkSettings: Sendable {
    /// This process is a holder.
    package var serves: @Sendable () -> Bool = { false }
    /// This process is a command, and the node's daemon is running.
    package var isBesideDaemon = false
    /// As in `DialPlan`.
    package var allowsLoopback = false
    /// The limits that this node's own broker applies. Its chunks on the relay must not count against them twice.
    package var relayLimits: @Sendable () -> LinkLimits? = { nil }
    /// For the links that leave the LAN.
    package var flow: EvenFlow?
    package var network: @Sendable () -> OwnNetwork = { OwnNetwork() }
    /// The broker host, and where this node reaches its broker. The host may not know its own public address.
    package var broker: @Sendable () -> (host: NodeID?, addresses: [LinkAddress]) = { (nil, []) }
    /// The broker refuses this node, so the members will too.
    package var isRefused: @Sendable () -> Bool = { false }
    /// nil if this process punches no holes.
    package var puncher: @Sendable () -> (any HolePuncher)? = { nil }

    package init() {}
}

/// The links of one process: who may have one, which are open, and who answers on them.
package final class PeerLinks: Sendable {
    struct Peer {
        /// The newest last.
        var sessions: [LinkSession] = []
        var attempt: Attempt?
        var redial = RedialRule()
        var obstacle = PeerPath.Obstacle.untried
        var dialledAt: Duration?
        var notice: Notice?
        var absence: Absence?
    }
    struct Attempt {
        let since: Duration
        /// Fulfilled when a link opens, or the attempt fails.
        let isOver = Promise<Void>()
    }
    struct Supplier: Sendable {
        let supply: @Sendable (LinkSession, ChunkRequest, _ id: UInt32) async -> Void
        let stream: @Sendable (LinkSession, StreamRequest, _ id: UInt32) async -> Void
        /// The last link to a node has ended.
        let lost: @Sendable (NodeID) -> Void
        let hasBacklog: @Sendable () -> Bool
    }
    struct State {
        var members: [NodeID: Set<MemberRole>] = [:]
        var peers: [NodeID: Peer] = [:]
        var exchange: AddressExchange?
        var answer: (@Sendable (Question) async -> [UInt8]?)?
        /// Returns when the chunk of a ticket is no longer on its way to this holder.
        var arrival: (@Sendable (StoreRequest) async -> Void)?
        var supplier: Supplier?
        var notice: [UInt8]?
        /// Chunks that wait for the internet line on their way to other holders, by run.
        var forwarding: [MailboxID: Int] = [:]
        var tasks: [UInt64: Task<Void, Never>] = [:]
        var lastTask: UInt64 = 0
        var punches = PunchBudget()
        var isRelayAway = false
        var isClosed = false
        /// Ends the pause of `run`.
        var wake = Promise<Void>()
    }

    /// A daemon and a few commands beside it.
    private static let sessionsMax = 4

    let identity: Ed25519.KeyPair
    let carrier: any LinkCarrier
    let settings: LinkSettings
    let book: PeerBook
    let time: any TimeSource
    let entropy: any Entropy
    let state = Mutex(State())
    private let incarnation: UInt64
    private let note: @Sendable (Note) -> Void

    package init(
        as identity: Ed25519.KeyPair, over carrier: any LinkCarrier, settings: LinkSettings, book: PeerBook,
        time: any TimeSource, entropy: any Entropy, note: @escaping @Sendable (Note) -> Void
    ) {
        (self.identity, self.carrier, self.settings, self.book) = (identity, carrier, settings, book)
        (self.time, self.entropy, self.note) = (time, entropy, note)
        incarnation = entropy.uint64()
    }

    var node: NodeID { NodeID(identity.publicKey) }

    var hello: LinkHello {
        LinkHello(incarnation: incarnation, serves: settings.serves(), addresses: settings.network().addresses)
    }

    package func use(_ exchange: @escaping AddressExchange) { state.withLock { $0.exchange = exchange } }

    /// Ends all links, without waiting for the network.
    package func close() {
        let before = state.withLock { state in
            defer { state = State(isClosed: true) }
            return state
        }
        for (_, task) in before.tasks.sorted(by: { $0.key < $1.key }) { task.cancel() }
        for (_, peer) in before.peers.sorted(by: { $0.key < $1.key }) {
            peer.attempt?.isOver.fulfil(.success(()))
            for session in peer.sessions { session.close(LinkError(.closed, "this node is stopping")) }
        }
        save()
    }

    // MARK: Members

    package var members: Set<NodeID> { state.withLock { Set($0.members.keys) } }

    /// Closes the links of everybody else at once, and forgets their addresses.
    package func setMembers(_ members: [NodeID: Set<MemberRole>]) {
        state.withLock { $0.members = members.filter { $0.key != node } }
        // A recovered host learns its members one after the other, so an empty list proves nothing.
        if members.count > 1 {
            remember { book in book.peers = book.peers.filter { members[$0.key] != nil || $0.key == node } }
        }
        closeStrangers()
        wake()
    }

    /// Call it when `settings.serves` changes, which peers learn only when a link opens.
    package func reopen() {
        for session in allSessions { session.close(LinkError(.closed, "this node's roles have changed")) }
    }

    /// Call it after withdrawing a guest.
    package func closeStrangers() {
        for session in allSessions where !admits(session.peer) {
            session.close(LinkError(.closed, "the other node is no longer a member"))
        }
    }

    package func admits(_ peer: NodeID) -> Bool { peer == node || rights(of: peer) != nil }

    private func rights(of peer: NodeID) -> LinkRights? {
        if let roles = state.withLock({ $0.members[peer] }) { return .member(roles) }
        return book.value.guests[peer].flatMap { $0 > time.now ? .guest : nil }
    }

    // MARK: Open links

    var allSessions: [LinkSession] {
        state.withLock { $0.peers.sorted { $0.key < $1.key }.flatMap(\.value.sessions) }
    }

    /// One for each process of the peer, or more; the newest first.
    func sessions(with peer: NodeID) -> [LinkSession] {
        state.withLock { $0.peers[peer]?.sessions ?? [] }.reversed().filter(\.isOpen)
    }

    /// The newest, unless an earlier process of the holder still answers. The newer one is then a copy of that
    /// machine, which lacks the later chunks, and which only the broker can tell to stop.
    func holderSession(_ peer: NodeID) -> LinkSession? {
        let serving = sessions(with: peer).filter { $0.hello?.serves == true }
        guard let newest = serving.first else { return nil }
        let original = serving.last {
            $0.hello?.incarnation != newest.hello?.incarnation && $0.heardAt > newest.openedAt
        }
        return original ?? newest
    }

    var holderSessions: [LinkSession] { members.sorted().compactMap(holderSession) }

    /// For every member.
    package var paths: [NodeID: PeerPath] {
        let obstacles = state.withLock { $0.peers.mapValues(\.obstacle) }
        return members.reduce(into: [:]) { paths, peer in
            let session = holderSession(peer) ?? sessions(with: peer).first
            paths[peer] =
                session.map { .direct($0.remote, isLocal: $0.isLocal, isIncoming: $0.isIncoming) }
                ?? .relayed(obstacles[peer] ?? .untried)
        }
    }

    /// Takes a link that a peer has dialled.
    package func accept(_ link: any Link) {
        let isStarted = spawn { [self] in
            if link.peer == node { await serveCommand(on: link) } else { try? await adopt(link, isIncoming: true) }
        }
        if !isStarted { link.close() }
    }

    /// - Parameter prepare: runs before anybody else can use the link.
    func adopt(
        _ link: any Link, isIncoming: Bool, isPunched: Bool = false,
        prepare: (LinkSession) async throws(LinkError) -> Void = { _ in }
    ) async throws(LinkError) {
        let session = LinkSession(
            link, isIncoming: isIncoming, isPunched: isPunched, isLocal: settings.network().isLocal(link.remote.ip),
            time: time)
        if let flow = settings.flow, !session.isLocal { link.spread(by: flow) }
        try await session.open(saying: hello, handlers)
        do throws(LinkError) { try await prepare(session) } catch {
            session.close(error)
            throw error
        }
        let before: Peer? = state.withLock { state in
            guard !state.isClosed, session.isOpen else { return nil }
            defer { state.peers[link.peer, default: Peer()].sessions.append(session) }
            return state.peers[link.peer] ?? Peer()
        }
        // After the session is listed, so that no removal can slip between the two.
        guard let before, admits(link.peer) else {
            let error = LinkError(.closed, "the link was closed as it opened")
            session.close(error)
            throw error
        }
        before.attempt?.isOver.fulfil(.success(()))
        note(Note(.linkOpened, subject: link.peer.short, "linked directly to \(link.remote)"))
        thinOut(before.sessions, besides: session)
        noteAlive(link.peer)
        showNotice(on: session)
        let day = UInt32(clamping: time.now.milliseconds / 86_400_000)
        remember(link.peer) { entry in
            (entry.linkedOn, entry.isRelayed) = (day, false)
            if !isIncoming, !isPunched { entry.worked = link.remote }
        }
    }

    /// Both sides may have dialled, and a peer that has restarted or moved leaves a dead link behind.
    private func thinOut(_ older: [LinkSession], besides newest: LinkSession) {
        for session in older.dropLast(Self.sessionsMax - 1) {
            session.close(LinkError(.closed, "the other node has too many links"))
        }
        for session in older {
            session.watch()
            // Shows `holderSession` at once whether the earlier process is still there.
            if newest.hello?.serves == true, session.hello?.incarnation != newest.hello?.incarnation {
                session.post(.ping)
            }
            // Only one side chooses, or each might close the link that the other keeps.
            guard node < session.peer, session.hello?.incarnation == newest.hello?.incarnation else { continue }
            spawn { [time] in
                while (try? await time.sleep(for: .seconds(5))) != nil, newest.isOpen, session.isOpen {
                    if session.isIdle { session.close(LinkError(.closed, "a newer link replaces it")) }
                }
            }
        }
    }

    private var handlers: LinkSession.Handlers {
        LinkSession.Handlers(
            hello: { [self] in learn($1.addresses, of: $0.peer) },
            request: { [self] in await serve($1, $2, on: $0) }, closed: { [self] in forget($0, because: $1) })
    }

    private func forget(_ session: LinkSession, because reason: LinkError) {
        let now = time.uptime
        let (wasListed, supplier): (Bool, Supplier?) = state.withLock { state in
            guard var peer = state.peers[session.peer], peer.sessions.contains(where: { $0 === session })
            else { return (false, nil) }
            peer.sessions.removeAll { $0 === session }
            if session.hasLostLocalHolder { peer.absence = Absence() }
            if peer.sessions.isEmpty {
                peer.redial.linkEnded(after: now - session.openedAt, at: now)
                peer.obstacle = .untried
            }
            state.peers[session.peer] = peer
            return (true, state.supplier)
        }
        guard wasListed else { return }
        note(Note(.linkClosed, subject: session.peer.short, "the direct link ended: \(reason)"))
        if holderSession(session.peer) == nil { supplier?.lost(session.peer) }
        wake()
    }

    // MARK: Requests

    private func serve(_ request: LinkMessage, _ id: UInt32, on session: LinkSession) async {
        guard let rights = rights(of: session.peer) else {
            return session.close(LinkError(.closed, "the other node is no longer a member"))
        }
        switch request {
        case .get(let request):
            guard rights.mayGetChunks, let supplier = state.withLock(\.supplier) else {
                return await session.respond(.directions(.unknown), to: id)
            }
            await supplier.supply(session, request, id)
        case .stream(let request):
            if rights.mayGetChunks, let supplier = state.withLock(\.supplier) {
                return await supplier.stream(session, request, id)
            }
            for response in request.responses(to: id) { await session.respond(.directions(.unknown), to: response.id) }
        case .question(let kind, let request) where rights.allows(kind):
            let ticket = kind == .chain ? try? StoreRequest.unverified(request) : nil
            // Outside the gate, or holders that wait for each other's chunks could fill each other's gates.
            if let ticket { await state.withLock(\.arrival)?(ticket) }
            let gate = kind == .retrieve ? session.retrievals : kind == .chain ? session.forwards : nil
            do { try await gate?.enter(1) } catch { return }
            defer { gate?.leave(1) }
            let question = Question(
                kind: kind, request: request, returnAddress: .link(of: session.peer), sender: session.peer,
                isLocal: session.isLocal)
            guard let answer = await state.withLock(\.answer)?(question), answer.count <= LinkFrame.bodyMax,
                !Task.isCancelled
            else { return }
            let run = session.isLocal ? nil : ticket?.mailbox
            countForwarding(1, of: run)
            await session.respond(.answer(answer), to: id)
            countForwarding(-1, of: run)
        case .notice(let bytes): keep(notice: bytes, from: session)
        case .introduce(let peer, let offer) where rights != .guest:
            await session.respond(.answer(await introduce(session, to: peer, offering: offer).encoded), to: id)
        case .introduced(let peer, let offer) where rights != .guest:
            await session.respond(.answer(await join(offer, of: peer, through: session.peer).encoded), to: id)
        default: break
        }
    }

    private func countForwarding(_ change: Int, of run: MailboxID?) {
        guard let run else { return }
        state.withLock { state in
            let count = state.forwarding[run, default: 0] + change
            state.forwarding[run] = count > 0 ? count : nil
        }
    }

    func isLineBusy(for run: MailboxID) -> Bool {
        let (forwarding, supplier) = state.withLock { ($0.forwarding, $0.supplier) }
        return SupplyRule.isBusy(forwarding: forwarding, for: run, hasOwnBacklog: supplier?.hasBacklog() == true)
    }

    // MARK: Support

    /// A command does not listen, and must not make the addresses of its node's daemon forgotten.
    func learn(_ addresses: [LinkAddress], of peer: NodeID) {
        guard !addresses.isEmpty else { return }
        remember(peer) { entry in
            // The address that the operator typed is the one known to work from here.
            let typed = entry.typedAddress.map { [$0] } ?? []
            entry.addresses = Array((typed + addresses.filter { !typed.contains($0) }).prefix(LinkAddress.countMax))
        }
    }

    func remember(_ peer: NodeID, _ edit: (inout AddressBook.Entry) -> Void) {
        guard members.contains(peer) else { return }
        remember { edit(&$0.peers[peer, default: AddressBook.Entry()]) }
    }

    /// Peers choose how often their addresses change, so saves are spaced out.
    func remember(_ edit: (inout AddressBook) -> Void) {
        guard book.changeLater(edit) else { return }
        spawn { [self] in
            try? await time.sleep(for: .seconds(1))
            save()
        }
    }

    private func save() {
        do { try book.flush() } catch {
            note(
                Note(
                    .linkPortFailed,
                    "cannot save other members' addresses, which restores need without the broker: \(error)"))
        }
    }

    func wake() { state.withLock(\.wake).fulfil(.success(())) }

    /// Runs work that `close` cancels. False if that has happened already.
    @discardableResult
    func spawn(_ work: @escaping @Sendable () async -> Void) -> Bool {
        state.withLock { state in
            guard !state.isClosed else { return false }
            state.lastTask += 1
            let id = state.lastTask
            state.tasks[id] = Task { [self] in
                await work()
                self.state.withLock { $0.tasks[id] = nil }
            }
            return true
        }
    }
}
