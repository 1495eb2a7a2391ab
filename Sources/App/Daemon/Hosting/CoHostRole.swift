import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudNATS
import QuloudNetwork
import QuloudServices
import QuloudSystem

/// A member's side of a cluster: it repeats its offer to the broker host, and runs a server if it is told to.
///
/// Offers go to the host's own server. After a change of hosts, or a recovery, that server is in no cluster with this
/// node's.
actor CoHostRole {
    private(set) var record: OfferRecord?
    /// Why the server does not run.
    private(set) var problem: String?
    private(set) var version: String?
    /// Yields with each new plan, which the broker host issues whenever it starts or changes the roster.
    nonisolated let plans = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let directory: DataDirectory
    private let keys: NodeKeys
    private let routes: BrokerRoutes?
    private let host: NATSProvider
    private let line: StandingConnection
    private let server: CoHostServer
    private let logger: Logger
    private let offering = ByteGate(capacity: 1)
    private let serving = ByteGate(capacity: 1)
    private let hasOffered = Promise<Void>()
    /// The broker host has removed this member.
    private var isRefused = false

    private static let pause: Duration = .seconds(3)
    private static let renewAfter: Duration = .seconds(30 * 86_400)

    /// Starts the server with the last plan, since the broker host may be off. nil unless the node joined a network.
    static func open(
        _ configuration: Configuration, directory: DataDirectory, keys: NodeKeys, network: NodeNetwork, logger: Logger
    ) async throws -> CoHostRole? {
        guard network.isDaemon, let provider = network.provider, provider.settings.routes != nil else { return nil }
        let server = CoHostServer(
            configuration, directory: directory, node: keys.id, limits: network.limits, logger: logger)
        let role = try CoHostRole(directory, keys: keys, provider: provider, server: server, logger: logger)
        await role.serve()
        return role
    }

    private init(
        _ directory: DataDirectory, keys: NodeKeys, provider: NATSProvider, server: CoHostServer, logger: Logger
    ) throws {
        (self.directory, self.keys, self.server, self.logger) = (directory, keys, server, logger)
        var host = provider
        host.settings.routes = BrokerRoutes {
            let coHosts = (try? directory.currentOffer())?.verifiedPlan?.coHosts.map(\.address.broker) ?? []
            let listed = (try? RosterFile(directory).read())?.roster?.addresses ?? []
            return listed.filter { !coHosts.contains($0) }.map { "tls://\($0)" }
        }
        (self.host, routes, line) = (host, provider.settings.routes, StandingConnection(to: host.settings))
        record = try directory.currentOffer()
    }

    var isServing: Bool { get async { await server.isRunning } }

    /// Runs until cancelled.
    func run() async {
        if record == nil { _ = try? await hasOffered.value() }
        await withTaskGroup(of: Void.self) { group in
            // Apart from the offers, which can wait for long on a silent host.
            group.addTask { while (try? await Task.sleep(for: .seconds(1))) != nil { await self.serve() } }
            repeat { await repeatOffer() } while (try? await Task.sleep(for: Self.pause)) != nil
        }
    }

    func close() async {
        await line.close()
        await server.stop()
    }

    func offer(host: String?, port: UInt16, routePort: UInt16) async throws {
        try await offering.enter(1)
        defer { offering.leave(1) }
        var new = try record ?? OfferRecord(fabricKey: RosterFile(directory).read()?.fabricKey.hex ?? "")
        (new.host, new.isFixed, new.port, new.routePort) = (host ?? "", host != nil, port, routePort)
        version = try await server.version()
        let own = await server.isRunning ? [record?.port, record?.routePort] : []
        for port in [port, routePort] where !own.contains(port) {
            guard let obstacle = ListeningPort.obstacle(to: port, on: new.listenHost) else { continue }
            throw Failure(
                .failed, obstacle,
                hint: "free the port, or choose other ports with `quloud hub offer HOST:PORT --route-port PORT`")
        }
        do {
            try await send(new)
        } catch let error as FabricError {
            throw Failure(
                .fabricUnreachable, "the broker host did not answer the offer: \(error)",
                hint: "check that its node is running, and is as new as this one")
        }
        hasOffered.fulfil(.success(()))
    }

    func withdraw() async throws {
        try await offering.enter(1)
        defer { offering.leave(1) }
        guard record != nil else {
            throw Failure(.notFound, "this node has not offered to be a co-host", hint: "see `quloud hub status`")
        }
        try directory.offer.remove()
        record = nil
        await line.close()
        await serve()
    }

    private func repeatOffer() async {
        guard (try? await offering.enter(1)) != nil else { return }
        defer { offering.leave(1) }
        guard let record else { return }
        do {
            if version == nil { version = try await server.version() }
            try await send(record)
            isRefused = false
        } catch let error as FabricError {
            await line.close()
            let readmission = try? await Membership.abandonIfCancelled { [host] in await host.returns(after: error) }
            if readmission == .refused { isRefused = true }
        } catch { report(error) }
    }

    /// Its synchronous steps stay out of line: with them, Swift 6.3 crashes as it splits this coroutine.
    private func send(_ old: OfferRecord) async throws {
        let connection = try await line.connection()
        let draft = try draft(old, seenAs: connection.clientIP)
        try accept(try await Self.ask(draft.message, as: keys.identity, over: connection), to: draft)
    }

    private struct Draft {
        let record: OfferRecord
        let fabricKey: Bytes32
        let replyKey: SealedBox.KeyPair
        let message: [UInt8]
    }

    @inline(never)
    private static func ask(
        _ message: [UInt8], as member: Ed25519.KeyPair, over connection: NATSConnection
    ) async throws -> [UInt8] {
        try await BrokerDoor.ask(message, as: member, over: connection)
    }

    @inline(never)
    private func draft(_ old: OfferRecord, seenAs seen: String?) throws -> Draft {
        var new = old
        if !new.isFixed { new.host = try Self.ownHost(keeping: old.host, seenAs: seen) }
        guard let address = new.address, let fabricKey = Bytes32(hex: new.fabricKey) else {
            throw Failure(
                .usage,
                "other hosts cannot use the address \"\(new.host)\" with ports \(new.port) and \(new.routePort)",
                hint: "give this machine's name or IP address, as in `quloud hub offer 192.168.1.21`, and two "
                    + "different ports")
        }
        let replyKey = try SealedBox.KeyPair(seed: SecretBytes(random: 32))
        var offer = HostOffer(address, replyKey: replyKey.publicKey)
        (offer.version, offer.problem, offer.plan) = (version ?? "", problem ?? "", Hex.decode(old.plan) ?? [])
        if old.credentials != nil, SystemTime().now.since(Timestamp(milliseconds: old.equippedAt)) < Self.renewAfter {
            offer.equipped = old.verifiedPlan?.generation ?? Bytes32()
        }
        return Draft(record: new, fabricKey: fabricKey, replyKey: replyKey, message: offer.encoded)
    }

    @inline(never)
    private func accept(_ response: [UInt8], to draft: Draft) throws {
        var new = draft.record
        let assignment = try HostAssignment.verified(response, by: draft.fabricKey, for: draft.replyKey)
        new.plan = Hex.encode(assignment.plan)
        if try ClusterPlan.verified(assignment.plan, by: draft.fabricKey).address(of: keys.id) == nil {
            new.credentials = nil
        } else if let credentials = assignment.credentials {
            (new.credentials, new.equippedAt) = (Hex.encode(credentials.encoded), SystemTime().now.milliseconds)
        }
        guard new != record else { return }
        try directory.offer.write(new)
        record = new
        if new.plan != draft.record.plan { plans.continuation.yield() }
    }

    /// A new address restarts the cluster, so the current one stays for as long as the machine has it.
    private static func ownHost(keeping current: String, seenAs seen: String?) throws -> String {
        let own = try Interfaces.read().addresses.map(\.ip)
        let candidates = [current, seen ?? ""].compactMap { IPAddress(literal: $0) }
        let found = candidates.first { own.contains($0) || $0.scope == .loopback }
        return (found ?? own.first)?.description ?? current
    }

    private func serve() async {
        guard (try? await serving.enter(1)) != nil else { return }
        defer { serving.leave(1) }
        do {
            let record = isRefused ? nil : record
            let roster = record?.credentials == nil ? nil : try RosterFile(directory).read()?.roster
            // A start cannot be cancelled halfway.
            let hasStarted = try await Task { [server] in try await server.follow(record, admitting: roster) }.value
            // On its own server, this node does not notice when another host loses power.
            if hasStarted { routes?.reconnect() }
            if hasStarted || self.record == nil { problem = nil }
        } catch { report(error) }
    }

    private func report(_ error: any Error) {
        let text = Failure(explaining: error).message
        guard !Task.isCancelled, text != problem else { return }
        problem = text
        logger.tell(.clusterFailed, "cannot serve as a co-host of the broker", [.error: .string(text)])
    }
}
