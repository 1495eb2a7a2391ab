import QuloudCore
import QuloudRuntime
import Synchronization

/// How one attempt to link goes.
extension PeerLinks {
    private static let exchangePatience: Duration = .seconds(3)
    /// The peer dials back when it gets this node's addresses.
    private static let dialBackPatience: Duration = .seconds(3)
    /// A link to an open port is better than a punched one, and one on the LAN better than one through the router.
    private static let punchDelay: Duration = .milliseconds(1000)
    private static let brokerPortDelay: Duration = .milliseconds(300)

    /// Dials the remembered addresses, and asks for new ones unless that succeeds at once. Ends when any link opens.
    /// Returns what is to blame if none does.
    func connect(_ peer: NodeID, until isLinked: Promise<Void>) async -> PeerPath.Obstacle {
        let entry = book.value.peers[peer] ?? AddressBook.Entry()
        let remembered = (entry.worked.map { [LinkAddress.endpoint($0)] } ?? []) + entry.addresses
        let obstacle = Latest(PeerPath.Obstacle.unanswered)
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { (try? await isLinked.value()) != nil }
            group.addTask { [self] in
                async let isDialled = dialEverywhere(peer, at: remembered)
                if settings.isBesideDaemon {
                    if entry.worked != nil { try? await time.sleep(for: .seconds(1)) }
                    if await connectThroughDaemon(to: peer) { return true }
                }
                return await isDialled
            }
            group.addTask { [self] in
                if !remembered.isEmpty { try? await time.sleep(for: .milliseconds(500)) }
                guard !Task.isCancelled,
                    let told = try? await exchangeAddresses(with: peer, patience: Self.exchangePatience)
                else { return await punch(peer, overRelay: false) }
                obstacle.set(.unreachable)
                learn(told, of: peer)
                async let isDialled = dial(peer, at: told.filter { !remembered.contains($0) })
                let end = time.uptime + Self.dialBackPatience
                try? await time.sleep(for: Self.punchDelay)
                if await punch(peer, overRelay: true) { return true }
                try? await time.sleep(for: max(.zero, end - time.uptime))
                return await isDialled
            }
            // The first task ends only with success, so two failures end the attempt.
            if await group.next() != true { _ = await group.next() }
            group.cancelAll()
        }
        return obstacle.value
    }

    /// nil if the peer does not respond.
    func exchangeAddresses(with peer: NodeID, patience: Duration) async throws(FabricError) -> [LinkAddress]? {
        guard let exchange = state.withLock(\.exchange) else { return nil }
        let sent = SentRequest(clock: time, entropy: entropy)
        let (told, hello) = (Latest<[LinkAddress]?>(nil), hello)
        _ = try await exchange(
            peer, patience,
            { sent.make({ LinkRequest(context: $0, hello: hello).encoded }, for: peer, at: $0) },
            { bytes in
                guard let response = try? LinkResponse.verified(bytes, from: peer, request: sent.hash)
                else { return false }
                told.set(response.addresses)
                return true
            })
        if told.value != nil { noteAlive(peer) }
        return told.value
    }

    /// The broker host also takes links on its broker's port, which may be the only one that its router forwards.
    func dialEverywhere(_ peer: NodeID, at addresses: [LinkAddress]) async -> Bool {
        let broker = settings.broker()
        guard broker.host == peer else { return await dial(peer, at: addresses) }
        return await withTaskGroup(of: Bool.self) { group in
            group.addTask { [self] in await dial(peer, at: addresses) }
            for (index, address) in broker.addresses.prefix(DialPlan.namesMax).enumerated() {
                group.addTask { [self] in
                    do { try await time.sleep(for: Self.brokerPortDelay * (index + 1)) } catch { return false }
                    let found = await endpoints(of: address, allowsLoopback: false)
                    return await race(found.filter { !addresses.contains(.endpoint($0)) }, to: peer)
                }
            }
            defer { group.cancelAll() }
            return await group.contains(true)
        }
    }

    /// Races the addresses, each with a head start over the next. True once one of them has given a link.
    func dial(_ peer: NodeID, at addresses: [LinkAddress]) async -> Bool {
        var (endpoints, names): ([Endpoint], [LinkAddress]) = ([], [])
        for address in addresses {
            if case .endpoint(let endpoint) = address { endpoints.append(endpoint) } else { names.append(address) }
        }
        let broker = settings.broker()
        if broker.host == peer, let port = addresses.last?.port {
            for case .name(let host, _) in broker.addresses { names.append(.name(host, port: port)) }
        }
        let plan = DialPlan.order(
            endpoints, worked: book.value.peers[peer]?.worked, own: settings.network(),
            allowsLoopback: settings.allowsLoopback)
        let typed = book.value.peers[peer]?.typedAddress
        return await withTaskGroup(of: Bool.self) { group in
            group.addTask { [self] in await race(plan, to: peer) }
            // A slow name server must not delay the others.
            for name in names.prefix(DialPlan.namesMax) {
                group.addTask { [self] in
                    do { try await time.sleep(for: DialPlan.stagger * min(plan.count, 2)) } catch { return false }
                    let found = await self.endpoints(of: name, allowsLoopback: settings.allowsLoopback || name == typed)
                    return await race(found.filter { !plan.contains($0) }, to: peer)
                }
            }
            defer { group.cancelAll() }
            return await group.contains(true)
        }
    }

    func endpoints(of address: LinkAddress, allowsLoopback: Bool) async -> [Endpoint] {
        let all: [Endpoint] =
            switch address {
            case .endpoint(let endpoint): [endpoint]
            case .name(let name, let port): await carrier.resolve(name).map { Endpoint($0, port: port) }
            }
        return DialPlan.sample(
            resolved: DialPlan.order(all, worked: nil, own: settings.network(), allowsLoopback: allowsLoopback))
    }

    /// Outlives a cancelled attempt. The peer may already rely on this link, and have given up its own for it.
    func greet(_ link: any Link, isPunched: Bool = false) -> Promise<Bool> {
        let isOpen = Promise<Bool>()
        let isStarted = spawn { [self] in
            isOpen.fulfil(.success((try? await adopt(link, isIncoming: false, isPunched: isPunched)) != nil))
        }
        if !isStarted { isOpen.fulfil(.success(false)) }
        return isOpen
    }

    private func race(_ endpoints: [Endpoint], to peer: NodeID) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            for (index, endpoint) in endpoints.enumerated() {
                group.addTask { [self] in
                    do {
                        try await time.sleep(for: DialPlan.stagger * index)
                        return try await greet(try await carrier.dial(endpoint, expecting: peer)).value()
                    } catch { return false }
                }
            }
            defer { group.cancelAll() }
            return await group.contains(true)
        }
    }
}
