import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem

/// The broker's side for its members, wired: who may log in, and the door.
struct HubRole: Sendable {
    let service: HubService
    let cluster: ClusterKeeper
    let takeover: TakeoverDesk?
    private let identity: BrokerIdentity
    private let provider: NATSProvider
    private let addresses: AdvertisedAddresses
    private let logger: Logger
    /// Yields whenever the list of members is saved.
    private let changes: AsyncStream<Void>
    /// nil without an owner.
    private let desk: EscrowDesk?
    private let exchange = RosterExchange()
    private static let renewEvery: Duration = .seconds(30 * 86_400)

    /// nil where the broker is somebody else's, or for this machine alone.
    /// - Parameters:
    ///   - keys: of the owner.
    ///   - recorder: the owner whose custody log follows the members; nil while it may not be written.
    ///   - reachability: finds the broker's addresses; nil leaves them as they were last advertised.
    static func open(
        _ configuration: Configuration, directory: DataDirectory, node: NodeID, provider: NATSProvider, logger: Logger,
        keys: OwnerKeys?, retirement: @escaping @Sendable () throws -> NodeRetirement, recorder: OwnerService?,
        reachability: Reachability? = nil
    ) async throws -> HubRole? {
        guard let identity = provider.hub else { return nil }
        let file = MemberFile(directory)
        let addresses = AdvertisedAddresses(
            configuration: configuration, directory: directory, port: await provider.port, reachability: reachability,
            logger: logger)
        let host = FabricHost(
            node: node, name: configuration.node.shownName, signing: identity.keys.signing,
            address: addresses.current[0], channel: try identity.channel)
        let beacons = InvitationBeacons(port: await provider.port)
        let (changes, changed) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let book = try file.read()
        changed.yield()
        let (coHosts, takeover) = (try directory.cluster.list(), try TakeoverDesk(directory, as: provider.identity))
        let service = HubService(host, book: book, coHosts: coHosts.active.map(\.address.broker), time: SystemTime()) {
            book in
            try file.write(book)
            changed.yield()
            Task { await beacons.show(book.invitations) }
        } admit: {
            try await provider.admit($0, isDoorOpen: $1 || takeover?.awaited(among: $0).isEmpty == false)
        } retire: {
            try await retirement().retire($0)
        } record: {
            await record($0, in: recorder, logger)
        } warning: {
            addresses.warning(about: $0)
        }
        await addresses.publish(in: service, keepsFormer: true)
        let cluster = ClusterService(
            coHosts, of: service, keys: identity.keys, time: SystemTime(), entropy: SystemEntropy(),
            verify: { try ClusterPlan.verified($0, by: host.signing.publicKey) },
            save: { try directory.cluster.save($0) })
        let keeper = ClusterKeeper(
            service: cluster, hub: service, identity: identity, provider: provider, logger: logger,
            applied: Latest(await cluster.plan))
        return HubRole(
            service: service, cluster: keeper, takeover: takeover, identity: identity, provider: provider,
            addresses: addresses, logger: logger,
            changes: changes, desk: try keys.map { try EscrowDesk(directory, keys: $0) })
    }

    /// Runs until cancelled.
    /// - Parameter found: gets the secret of the fabric when a member brings one that the broker does not run with.
    func run(found: @escaping @Sendable (SecretBytes) -> Void = { _ in }) async {
        // An invitation that was open before is still.
        do { try await service.reload() } catch {
            logger.tell(
                .rosterFailed, "cannot load the member list into the broker",
                [.error: .string(Failure(explaining: error).message)])
        }
        // Members ask whenever they connect, so only what changes after the first response has to be pushed.
        let rosters = service.friends.changes()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await hear(found) }
            group.addTask {
                // Members at a co-host's server have not noticed that this node was away.
                if provider.isClustered, (try? await Task.sleep(for: .seconds(1))) != nil { await push() }
                for await _ in rosters { await push() }
            }
            group.addTask { await addresses.follow(in: service) }
            group.addTask { await renew() }
            group.addTask { await cluster.run() }
            group.addTask { await provider.keepRoom() }
            group.addTask { for await _ in changes { await service.recordMembers() } }
        }
    }

    /// Serves members until all of them keep the escrow, or those that are online have had time to fetch it.
    func handOutEscrow() async {
        let members = Set(await service.members.map(\.node))
        guard let desk, !members.isEmpty else { return }
        let serving = Task { await run() }
        var end = ContinuousClock.now + .seconds(20)
        while ContinuousClock.now < end, (try? await Task.sleep(for: .milliseconds(200))) != nil {
            let keepers = await desk.keepers(at: service)
            if keepers == members { break }
            if !keepers.isEmpty { end = min(end, .now + .seconds(5)) }
        }
        serving.cancel()
        await serving.value
    }

    /// Tries until the broker takes it, because members rely on pushes for hours.
    private func push() async {
        var hasFailed = false
        while !Task.isCancelled {
            let members = await service.members.map(\.node)
            guard !members.isEmpty else { return }
            let roster = await service.roster
            do throws(FabricError) {
                for push in await exchange.pushes(of: roster, to: members, by: service.host.signing) {
                    try await provider.push(push.bytes, to: push.members)
                }
                try? await Task.sleep(for: RosterExchange.pause(afterPushTo: members.count))
                return
            } catch {
                if !hasFailed, !Task.isCancelled {
                    logger.tell(
                        .rosterFailed, "cannot send the member list to the members yet",
                        [.error: .string(error.description)])
                }
                hasFailed = true
            }
            try? await Task.sleep(for: .seconds(1))
        }
    }

    /// What was missed is made up for with the next change, or when the node starts.
    private static func record(_ list: MemberList, in owner: OwnerService?, _ logger: Logger) async {
        do {
            if try await owner?.note(list) == true { try await owner?.saveForRecovery() }
        } catch {
            logger.tell(
                .workFailed, "cannot record a membership change in the custody log yet",
                [.work: .string("custody log"), .error: .string(Failure(explaining: error).message)])
        }
    }

    private func answer(
        _ message: HostMessage, from member: NodeID?, _ found: @Sendable (SecretBytes) -> Void
    ) async throws -> HostMessage? {
        if let member, let part = try await cluster.service.answer(message.content, from: member) {
            return HostMessage(part)
        }
        if let member, !message.content.isEmpty { try await takeover?.arrived(member, at: service) }
        if let member {
            let roster = try await service.answer(message.content, from: member)
            let escrow = try await desk?.exchange(message.escrow, with: member, at: service)
            // A split between servers loses pushes without ending any member's connection.
            return HostMessage(roster, escrow: escrow, hostPushes: !provider.isClustered)
        }
        if let notice = await takeover?.answer(message.content, at: service) { return HostMessage(notice) }
        guard FabricKeyEscrow.isEscrow(message.content) else {
            return try await service.answer(message.content).map { HostMessage($0) }
        }
        if let secret = desk?.otherSecret(in: message.content) { found(secret) }
        return HostMessage([])
    }

    private func hear(_ found: @escaping @Sendable (SecretBytes) -> Void) async {
        while !Task.isCancelled {
            do {
                try await provider.serveDoor { message, member in
                    do {
                        return try await exchange.answer(message, from: member) {
                            try await answer($0, from: member, found)
                        }
                    } catch let error as MessageError where member == nil {
                        // Strangers can send as much of it as they like.
                        logger.tell(
                            .guestGarbled, "ignored a malformed message from a joining node",
                            [.reason: .string(error.rawValue)])
                        return nil
                    } catch {
                        report(error, from: member)
                        return nil
                    }
                }
            } catch {
                if !Task.isCancelled {
                    logger.tell(
                        .guestsUnheard, "cannot listen for join and member requests", [.error: .string("\(error)")])
                }
            }
            try? await Task.sleep(for: .seconds(1))
        }
    }

    private func report(_ error: any Error, from member: NodeID?) {
        guard let member else {
            return logger.tell(.guestRefused, "refused a request to join", [.reason: .string("\(error)")])
        }
        let name = service.friends.name(of: member) ?? member.short
        logger.tell(
            .memberUnheard, "cannot answer a request from member \(name)",
            [.reason: .string(Failure(explaining: error).message)])
    }

    /// The broker's certificate is always good for more than a year.
    private func renew() async {
        while (try? await Task.sleep(for: Self.renewEvery)) != nil {
            do {
                try identity.writeCertificates()
                try await service.reload()
            } catch {
                logger.tell(
                    .certificateFailed, "cannot renew the broker's certificate",
                    [.error: .string(Failure(explaining: error).message)])
            }
        }
    }
}

/// What this machine is reached by.
enum NetworkAddress {
    /// The first IPv4 address that is not loopback, of an interface that is up.
    static var own: String? {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0, let first = list else { return nil }
        defer { freeifaddrs(first) }
        for entry in sequence(first: first, next: { $0.pointee.ifa_next }) {
            let flags = Int32(truncatingIfNeeded: entry.pointee.ifa_flags)
            guard let address = entry.pointee.ifa_addr, Int32(address.pointee.sa_family) == AF_INET,
                flags & Int32(IFF_UP) != 0, flags & Int32(IFF_LOOPBACK) == 0
            else { continue }
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let size = socklen_t(MemoryLayout<sockaddr_in>.size)
            if getnameinfo(address, size, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0 {
                return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            }
        }
        return nil
    }
}
