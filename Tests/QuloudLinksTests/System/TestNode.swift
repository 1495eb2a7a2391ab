import QuloudCore
import QuloudHolder
import QuloudLinks
import QuloudRuntime
import QuloudTestKit

/// One process, wired as the daemon wires it. It is one machine, too.
final class TestNode: Sendable {
    enum Kind: Sendable {
        case owner, holder
        /// As one of an earlier release: it ignores the `link` request, and does not listen.
        case relayedHolder
    }

    let kind: Kind
    let id: NodeID
    let endpoint: Endpoint
    let time: StoppedTime
    let entropy: SeededEntropy
    let connection: SimulatedConnection
    let carrier: SimulatedCarrier
    let book: PeerBook
    let links: PeerLinks
    let fabric: LinkChannel
    /// They never delay anything, and only note that they were applied.
    let limits: LinkLimits
    let isLimited: (up: Latest<Bool>, down: Latest<Bool>)
    /// The requests that reached the holder, and that it did not answer.
    let ignored = Gathered<QuestionKind>()
    let linkedSide = Latest<LinkedHolderFabric?>(nil)
    let puncher = Latest<RecordingPuncher?>(nil)
    /// By its broker.
    let isRefused = Latest(false)
    private let index = InMemoryChunkIndex()
    private let tasks = Gathered<Task<Void, Never>>()

    init(_ number: UInt8, _ kind: Kind, book known: AddressBook, in world: World) throws {
        let keys = try Fixture.node(number)
        let address = try ip(world.isLAN ? "192.168.1.\(number)" : "203.0.113.\(number)")
        let own = OwnNetwork(
            addresses: [.endpoint(Endpoint(address, port: 4223))],
            subnets: [OwnNetwork.Subnet(address, prefixLength: 24)])
        var settings = LinkSettings()
        settings.serves = { [serves = kind == .holder] in serves }
        settings.network = { own }
        settings.isRefused = { [isRefused] in isRefused.value }
        settings.puncher = { [puncher] in puncher.value }
        let (up, down) = (Latest(false), Latest(false))

        self.kind = kind
        id = keys.id
        endpoint = Endpoint(address, port: 4223)
        time = world.time
        entropy = SeededEntropy(seed: UInt64(number) + 100)
        connection = world.broker.holder(keys.id)
        carrier = world.network.carrier(for: keys.id, at: address)
        book = PeerBook(known, save: { _ in })
        links = PeerLinks(
            as: keys.identity, over: carrier, settings: settings, book: book, time: time, entropy: entropy,
            note: { _ in })
        fabric = LinkChannel(BrokerChannel(connection), links: links)
        limits = LinkLimits(up: Self.limit(noting: up, world.time), down: Self.limit(noting: down, world.time))
        isLimited = (up, down)

        if kind != .relayedHolder { listen() }
        if kind != .owner { hold(as: keys) }
    }

    private static func limit(noting isApplied: Latest<Bool>, _ time: StoppedTime) -> RateLimit {
        RateLimit(time) {
            isApplied.set(true)
            return nil
        }
    }

    private func listen() {
        let links = self.links
        carrier.listen(port: endpoint.port, admits: { links.admits($0) }, accepted: { links.accept($0) })
    }

    private func hold(as keys: NodeKeys) {
        var settings = HolderSettings()
        settings.capacityBytes = 1 << 32
        settings.reserveFreeBytes = 0
        var side: any HolderFabric = connection
        if kind == .holder {
            let linked = LinkedHolderFabric(connection, links: links, limits: limits)
            linkedSide.set(linked)
            side = linked
            settings.desks = HolderSettings.desksWithLinks
        }
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: InMemoryBlobStore(), fabric: side, time: time,
            entropy: entropy, settings: settings, isOwn: { _ in false },
            limits: LinkLimits(up: limits.up, down: LinkLimits.none(time).down), note: { _ in })
        let (answers, ignored) = (AnswerQuestions(context), self.ignored)
        let answer: @Sendable (Question) async -> [UInt8]? = { question in
            let response = await answers.answer(question)
            if response == nil { ignored.add(question.kind) }
            return response
        }
        tasks.add(Task<Void, Never> { await AcceptChunks(context).run() })
        tasks.add(Task<Void, Never> { _ = try? await context.fabric.serve(as: context.keys.id, answer: answer) })
    }

    /// Lets it send `link` requests. Without this it knows only the addresses in its book.
    func exchangeAddresses() {
        let connection = self.connection
        links.use { (peer, patience, request, accept) async throws(FabricError) -> Bool in
            do throws(FabricError) {
                return try await connection.ask(peer, .link, timeout: patience, request: request) { bytes -> Bool? in
                    accept(Array(bytes)) ? true : nil
                }
            } catch {
                guard !error.isOfBroker else { throw error }
                return false
            }
        }
    }

    func remember(_ addresses: [LinkAddress], of peer: NodeID) throws {
        try book.change { $0.peers[peer, default: AddressBook.Entry()].addresses = addresses }
    }

    func isLinked(to peer: TestNode) -> Bool {
        guard case .direct? = links.paths[peer.id] else { return false }
        return true
    }

    func holdings() async throws -> [Holding] { try await index.holdings(after: nil, limit: 1000) }

    func chunks() async throws -> Set<ChunkID> { Set(try await holdings().map(\.chunk)) }

    /// Sends any bytes as a request. nil if the holder got them and chose silence.
    func ask(_ holder: TestNode, _ kind: QuestionKind, _ request: [UInt8]) async throws -> [UInt8]? {
        let (before, response) = (holder.ignored.all.count, Latest<[UInt8]?>(nil))
        let asking = Task<Void, Never> { [fabric] in
            let bytes = try? await fabric.ask(holder.id, kind, timeout: .seconds(60)) { _ in
                request
            } accept: { bytes -> [UInt8]? in
                Array(bytes)
            }
            response.set(bytes)
        }
        defer { asking.cancel() }
        try await eventually { response.value != nil || holder.ignored.all.count > before }
        return response.value
    }

    func stop() async {
        links.close()
        carrier.close()
        for task in tasks.all { task.cancel() }
        for task in tasks.all { await task.value }
    }
}
