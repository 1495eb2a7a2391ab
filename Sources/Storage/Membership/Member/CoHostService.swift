import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// A member's side of a cluster: it repeats its offer to the broker host, and runs a server if it is told to.
///
/// Offers go to the host's own server. After a change of hosts, or a recovery, that server is in no cluster with this
/// node's.
package actor CoHostService {
    private(set) var record: OfferRecord?
    /// Why the server does not run.
    private var failure: String?
    /// The co-hosts to which the running server has no route.
    private var unrouted: [NodeID] = []
    private var lacksRouteFromHost = false
    private(set) var version: String?
    private let machine: any CoHostMachine
    private let context: MembershipContext
    /// What the running server was given.
    private var served: (credentials: String?, members: [Member])?
    /// Set with each new plan, which the broker host issues whenever it starts or changes the roster.
    private let plans = Latest("")
    private let offering = AsyncLock()
    private let serving = AsyncLock()
    private let hasOffered = Promise<Void>()
    /// The broker host has removed this member.
    private var isRefused = false

    /// How `problem` begins while routes are missing.
    static let noRoute = "no route to "
    static let noRouteFromHost = "no route from the broker host"
    /// The routes of a server that has just started come one after the other.
    private static let missesMax = 3
    private static let pause: Duration = .seconds(3)
    private static let renewAfter: Duration = .seconds(30 * 86_400)

    /// Starts the server with the last plan, since the broker host may be off.
    package init(on machine: any CoHostMachine, _ context: MembershipContext) async throws {
        self.machine = machine
        self.context = context
        record = try context.state.currentOffer()
        await serve()
    }

    var problem: String? {
        guard failure == nil else { return failure }
        if lacksRouteFromHost, let record { return "\(Self.noRouteFromHost) to port \(record.routePort)" }
        guard !unrouted.isEmpty else { return nil }
        return Self.noRoute
            + unrouted.map { context.friends.name(of: $0) ?? $0.short }.joined(separator: ", ")
    }

    package var isServing: Bool { get async { await machine.isServing } }

    /// Runs until cancelled, and then stops the server.
    /// - Parameter updateRoster: a co-host that was cut off has missed pushes, and must not go on admitting whom it did.
    package func run(updateRoster: @escaping @Sendable () async -> Void) async {
        let plans = plans.changes()
        if record == nil { _ = try? await hasOffered.value() }
        await withTaskGroup(of: Void.self) { [context] group in
            // Apart from the offers, which can wait for long on a silent host.
            group.addTask { while await context.pause(.seconds(1)) { await self.serve() } }
            group.addTask { await self.watchRoutes() }
            group.addTask { for await _ in plans { await updateRoster() } }
            repeat { await repeatOffer() } while await context.pause(Self.pause)
        }
        await machine.disconnect()
        await machine.stop(isForGood: false)
    }

    func offer(host: String?, port: UInt16, routePort: UInt16) async throws {
        try await offering.lock()
        defer { offering.unlock() }
        var new = try record ?? OfferRecord(fabricKey: context.state.roster.read()?.fabricKey.hex ?? "")
        (new.host, new.isFixed, new.port, new.routePort) = (host ?? "", host != nil, port, routePort)
        version = try await machine.version()
        let own = await machine.isServing ? [record?.port, record?.routePort] : []
        for port in [port, routePort] where !own.contains(port) {
            guard let obstacle = machine.obstacle(to: port, on: new.listenHost) else { continue }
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
        try await offering.lock()
        defer { offering.unlock() }
        guard record != nil else {
            throw Failure(.notFound, "this node has not offered to be a co-host", hint: "see `quloud hub status`")
        }
        try context.state.offer.write(nil)
        record = nil
        await machine.disconnect()
        await serve()
    }

    private func repeatOffer() async {
        guard (try? await offering.lock()) != nil else { return }
        defer { offering.unlock() }
        guard let record else { return }
        do {
            if version == nil { version = try await machine.version() }
            try await send(record)
            isRefused = false
        } catch let error as FabricError {
            await machine.disconnect()
            let readmission = try? await withoutAwaitingCancellation { [machine] in await machine.returns(after: error)
            }
            if readmission == .refused { isRefused = true }
        } catch { report(error) }
    }

    /// Its synchronous steps stay out of line: with them, Swift 6.3 crashes as it splits this coroutine.
    private func send(_ old: OfferRecord) async throws {
        let draft = try draft(old, seenAs: try await machine.connect())
        try accept(try await machine.askHost(draft.message), to: draft)
    }

    private struct Draft {
        let record: OfferRecord
        let fabricKey: Bytes32
        let replyKey: SealedBox.KeyPair
        let message: [UInt8]
    }

    @inline(never)
    private func draft(_ old: OfferRecord, seenAs seen: String?) throws -> Draft {
        var new = old
        if !new.isFixed {
            new.host = OfferedHost.choose(from: try machine.ownAddresses(), last: old.host, seen: seen)
        }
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
        // A negative age comes from a clock that was ahead.
        let age = context.time.now.since(Timestamp(milliseconds: old.equippedAt))
        if old.credentials != nil, (.zero..<Self.renewAfter).contains(age) {
            offer.equipped = old.verifiedPlan?.generation ?? Bytes32()
        }
        return Draft(record: new, fabricKey: fabricKey, replyKey: replyKey, message: offer.encoded)
    }

    @inline(never)
    private func accept(_ response: [UInt8], to draft: Draft) throws {
        var new = draft.record
        let assignment = try HostAssignment.verified(response, by: draft.fabricKey, for: draft.replyKey)
        new.plan = Hex.encode(assignment.plan)
        if try ClusterPlan.verified(assignment.plan, by: draft.fabricKey).address(of: context.keys.id) == nil {
            new.credentials = nil
        } else if let credentials = assignment.credentials {
            (new.credentials, new.equippedAt) = (Hex.encode(credentials.encoded), context.time.now.milliseconds)
        }
        guard new != record else { return }
        try context.state.offer.write(new)
        record = new
        if new.plan != draft.record.plan { plans.set(new.plan) }
    }

    /// Without a route to another co-host, this node reaches that one only through the broker host's server.
    private func watchRoutes() async {
        var misses: [NodeID: Int] = [:]
        var hostMisses = 0
        while await context.pause(Self.pause) {
            // Only reported: the broker host's server may be cut off from the majority, and is then no refuge.
            hostMisses = await machine.lacksRouteFromHost() ? hostMisses + 1 : 0
            lacksRouteFromHost = hostMisses >= Self.missesMax
            let others = record?.verifiedPlan?.coHosts.map(\.node).filter { $0 != context.keys.id } ?? []
            let missing = await machine.unrouted(among: others)
            for other in others { misses[other] = missing.contains(other) ? misses[other, default: 0] + 1 : nil }
            let lasting = missing.filter { misses[$0, default: 0] >= Self.missesMax }
            guard lasting != unrouted, !Task.isCancelled else { continue }
            unrouted = lasting
            await machine.avoidOwnServer(!lasting.isEmpty)
            if !lasting.isEmpty, let problem {
                context.logger.tell(.clusterChanged, "using the broker host's server: \(problem)")
            }
        }
    }

    private func serve() async {
        guard (try? await serving.lock()) != nil else { return }
        defer { serving.unlock() }
        do {
            // A start cannot be cancelled halfway.
            let hasStarted = try await Task { try await follow(isRefused ? nil : record) }.value
            if hasStarted || record == nil { failure = nil }
        } catch { report(error) }
    }

    /// Starts, reloads or stops the server, as the record says. Returns whether it has just started.
    private func follow(_ record: OfferRecord?) async throws -> Bool {
        guard let record, let bytes = record.credentials.flatMap({ Hex.decode($0) }), let plan = record.verifiedPlan,
            let address = plan.address(of: context.keys.id), let roster = try context.state.roster.read()?.roster
        else {
            guard await machine.isServing else { return false }
            context.logger.tell(.clusterChanged, "this node is no longer a co-host of the broker")
            await machine.stop(isForGood: true)
            return false
        }
        let isCurrent = await machine.runs(in: plan.name)
        if isCurrent, served?.credentials == record.credentials, served?.members == roster.members { return false }
        if !isCurrent { await machine.stop(isForGood: false) }
        try await machine.serve(record, in: plan, with: try HostCredentials.parse(bytes), for: roster)
        served = (record.credentials, roster.members)
        if !isCurrent {
            context.logger.tell(.clusterChanged, "serving as a co-host of the broker at \(address.broker)")
        }
        return !isCurrent
    }

    private func report(_ error: any Error) {
        let text = Failure(explaining: error).message
        guard !Task.isCancelled, text != failure else { return }
        failure = text
        context.logger.tell(.clusterFailed, "cannot serve as a co-host of the broker", because: error)
    }
}
