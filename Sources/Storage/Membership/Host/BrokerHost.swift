import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSystem
import Synchronization

/// The broker host's service for its members: who may log in, the door, the roster and the cluster.
package final class BrokerHost: Sendable {
    /// What the host needs of the owner role, which may not be running.
    package struct OwnerAccess: Sendable {
        package var keys: @Sendable () -> OwnerKeys? = { nil }
        /// Has the custody log say who the members are.
        package var record: @Sendable (MemberList) async -> Void = { _ in }

        package init() {}
    }

    package let service: HubService
    let cluster: ClusterKeeper
    let broker: any HostedBroker
    /// Set while this node's takeover is announced.
    let takeover: Latest<Takeover?>
    /// What was last saved.
    package let record: Latest<HostRecord>

    /// nil unless the network is open to strangers.
    private let strangers: Latest<StrangerDesk?>
    private let context: MembershipContext
    private let secret: SecretBytes
    private let addresses: AdvertisedAddresses
    private let owner: OwnerAccess
    private let exchange = RosterExchange()
    /// Members that have started another broker in place of this one.
    private let rivals = Mutex<[NodeID: (notice: TakeoverNotice, heardAt: Duration)]>([:])

    private static let renewEvery: Duration = .seconds(30 * 86_400)

    /// - Parameter secret: of the network's keys.
    package init(
        named name: String, secret: SecretBytes, of broker: any HostedBroker, at addresses: AdvertisedAddresses,
        owner: OwnerAccess, strangers: Latest<StrangerDesk?> = Latest(nil), _ context: MembershipContext
    ) async throws {
        let keys = try FabricKeys(secret: secret)
        let authority = Certificates.fingerprint(pem: try keys.authorityCertificate()) ?? Bytes32()
        let host = FabricHost(
            node: context.keys.id, name: name, signing: keys.signing, address: addresses.current()[0],
            channel: JoinChannel(authority: authority))
        let record = Latest(try context.state.hostRecord(at: context.time.now))
        let coHosts = (try? context.state.cluster.read()) ?? CoHostList()
        let takeover = Latest<Takeover?>(nil)
        service = HubService(
            host, book: record.value, coHosts: coHosts.active.map(\.address.broker), friends: context.friends,
            time: context.time,
            save: { saved in
                try context.state.members.write(saved)
                record.set(saved)
            },
            admit: { members, isDoorOpen in
                let isAwaited = takeover.value?.awaited(among: members).isEmpty == false
                try await broker.admit(members, isDoorOpen: isDoorOpen || isAwaited)
            }, retire: context.retire, grant: context.grant, record: owner.record, warning: addresses.warning)
        await addresses.publish(in: service, keepsFormer: true, context)
        let clusterService = ClusterService(
            coHosts, of: service, keys: keys, time: context.time, entropy: context.entropy,
            verify: { try ClusterPlan.verified($0, by: host.signing.publicKey) },
            save: { try context.state.cluster.write($0) })
        cluster = ClusterKeeper(
            service: clusterService, broker: broker, context: context, applied: Latest(await clusterService.plan))
        self.broker = broker
        self.takeover = takeover
        self.record = record
        self.context = context
        self.secret = secret
        self.addresses = addresses
        self.owner = owner
        self.strangers = strangers
    }

    /// Runs until cancelled.
    /// - Parameter found: gets the secret of the network when a member brings one that the broker does not run with.
    package func run(found: @escaping @Sendable (SecretBytes) -> Void = { _ in }) async {
        await reload()
        // Members ask whenever they connect, so only what changes after the first response has to be pushed.
        let rosters = context.friends.current.changes()
        let saves = record.changes()
        await withTaskGroup(of: Void.self) { [self] group in
            group.addTask { await self.hear(found) }
            group.addTask {
                // Members that stayed connected have not noticed that this service was away.
                if await self.context.pause(.seconds(1)) { await self.push() }
                for await _ in rosters { await self.push() }
            }
            group.addTask { await self.addresses.follow(in: self.service, self.context) }
            group.addTask { await self.renew() }
            // Nothing else would shut the door then.
            group.addTask {
                if await self.record.value.list.awaitEndOfGathering(self.context.time) { await self.reload() }
            }
            group.addTask { await self.cluster.run() }
            await service.recordMembers()
            for await _ in saves { await service.recordMembers() }
        }
    }

    /// Gives the broker the members, and opens or closes its door.
    func reload() async {
        do { try await service.reload() } catch {
            context.logger.tell(.rosterFailed, "cannot load the member list into the broker", because: error)
        }
    }

    /// Serves members until all of them keep the escrow, or those that are online have had time to fetch it.
    package func handOutEscrow() async {
        let members = Set(await service.members.map(\.node))
        guard let escrow = try? escrow(), !members.isEmpty else { return }
        let serving = Task { await run() }
        var end = context.time.uptime + .seconds(20)
        while context.time.uptime < end, await context.pause(.milliseconds(200)) {
            let keepers = await escrow.keepers(at: service)
            if keepers == members { break }
            if !keepers.isEmpty { end = min(end, context.time.uptime + .seconds(5)) }
        }
        serving.cancel()
        await serving.value
    }

    /// The members that have said lately that they have taken over.
    var successors: [NodeID: TakeoverNotice] {
        let oldest = context.time.uptime - Takeover.repeatEvery * 10
        return rivals.withLock { $0.filter { $0.value.heardAt > oldest }.mapValues(\.notice) }
    }

    private func escrow() throws -> EscrowExchange? {
        try owner.keys().map { try EscrowExchange(of: secret, keys: $0) }
    }

    /// Tries until the broker takes it, because members rely on pushes for hours.
    private func push() async {
        var hasFailed = false
        repeat {
            let members = await service.members.map(\.node)
            guard !members.isEmpty else { return }
            let roster = await service.roster
            do {
                for push in await exchange.pushes(of: roster, to: members, by: service.host.signing) {
                    try await broker.push(push.bytes, to: push.members)
                }
                _ = await context.pause(RosterExchange.pause(afterPushTo: members.count))
                return
            } catch {
                if !hasFailed {
                    context.logger.tell(.rosterFailed, "cannot send the member list to the members yet", because: error)
                }
                hasFailed = true
            }
        } while await context.pause(.seconds(1))
    }

    private func answer(_ message: HostMessage, from member: NodeID) async throws -> HostMessage {
        if StrangerRequest.isAlias(message.content) {
            let answer = try await strangers.value?.answer(message.content, from: member)
            return HostMessage(answer ?? StrangerAnswer.refused(.notOpen).encoded)
        }
        if let part = try await cluster.service.answer(message.content, from: member) { return HostMessage(part) }
        let key = service.host.signing.publicKey
        let notice = try? TakeoverNotice.verified(message.content, from: member, continuing: key)
        rivals.withLock { $0[member] = notice.map { ($0, context.time.uptime) } }
        guard notice == nil else { return HostMessage([]) }
        let roster = try await service.answer(message.content, from: member)
        // Only now: a member whose `hub follow` was interrupted shows its old roster, and needs the door again.
        if !message.content.isEmpty { try await takeover.value?.arrived(member, at: service) }
        let escrow = try await escrow()?.exchange(message.escrow, with: member, at: service)
        // A split between servers loses pushes without ending any member's connection.
        return HostMessage(roster, escrow: escrow, hostPushes: !broker.isClustered)
    }

    private func answerGuest(_ message: [UInt8], _ found: @Sendable (SecretBytes) -> Void) async throws -> HostMessage?
    {
        if let notice = await takeover.value?.answer(message, at: service) { return HostMessage(notice) }
        guard FabricKeyEscrow.isEscrow(message) else {
            return try await service.answer(message).map { HostMessage($0) }
        }
        if let secret = try escrow()?.otherSecret(in: message) { found(secret) }
        return HostMessage([])
    }

    private func hear(_ found: @escaping @Sendable (SecretBytes) -> Void) async {
        repeat {
            do {
                try await broker.serve { [self] message, member in
                    do {
                        return try await exchange.answer(message, from: member) {
                            guard let member else { return try await answerGuest($0.content, found) }
                            return try await answer($0, from: member)
                        }
                    } catch {
                        report(error, from: member)
                        return nil
                    }
                }
            } catch {
                context.logger.tell(.guestsUnheard, "cannot listen for join and member requests", because: error)
            }
        } while await context.pause(.seconds(1))
    }

    private func report(_ error: any Error, from member: NodeID?) {
        let logger = context.logger
        if let member {
            let name = context.friends.name(of: member) ?? member.short
            let reason = Failure(explaining: error).message
            logger.tell(.memberUnheard, "cannot answer a request from member \(name)", [.reason: .string(reason)])
        } else if let error = error as? MessageError {
            // Strangers can send as much of it as they like.
            logger.tell(
                .guestGarbled, "ignored a malformed message from a joining node", [.reason: .string(error.rawValue)])
        } else {
            logger.tell(.guestRefused, "refused a request to join", [.reason: .string("\(error)")])
        }
    }

    /// The broker's certificate is always good for more than a year.
    private func renew() async {
        while await context.pause(Self.renewEvery) {
            do {
                try broker.renewCertificates()
                try await service.reload()
            } catch {
                context.logger.tell(.certificateFailed, "cannot renew the broker's certificate", because: error)
            }
        }
    }
}
