import QuloudCore
import QuloudCrypto
import QuloudNetwork
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension Reachability {
    /// The mappings that this node has made, and the router that has them.
    private struct Leases {
        var router: UPnPRouter?
        var held: [ReachAdvice.Service: PortMapping] = [:]

        mutating func release() {
            for mapping in held.values { router?.remove(mapping) }
            self = Leases()
        }
    }

    private static let lease = Duration.seconds(3600)
    /// Much shorter than the lease, because a router that restarts forgets its mappings.
    private static let renewAfter = Duration.seconds(600)
    private static let retryAfter = Duration.seconds(120)

    /// Runs until cancelled.
    func mapPorts() async {
        var leases = Leases()
        var last: ReachabilityFacts?
        var due = ContinuousClock.now
        repeat {
            let current = facts
            // The broker is often the first to notice that the router has a new address.
            let hasMoved =
                current.interfaces.gateway != last?.interfaces.gateway || current.seen != last?.seen
                || current.wishes != last?.wishes
            if hasMoved || ContinuousClock.now >= due {
                let isComplete = await renew(&leases, for: current)
                last = current
                due = ContinuousClock.now + (isComplete ? Self.renewAfter : Self.retryAfter)
            }
        } while (try? await Task.sleep(for: Self.tick)) != nil
        leases.release()
    }

    /// The external ports to try, in order. The spare ones depend only on the node, so that the address which members
    /// know survives a restart.
    static func externalPorts(for wish: ReachabilityFacts.Wish, of node: NodeID, held: UInt16?) -> [UInt16] {
        let bytes = node.value.bytes
        let start = Int(bytes[0]) * 256 + Int(bytes[1]) + 4 * Int(wish.port)
        var ports: [UInt16] = [wish.externalPort]
        for offset in 0..<4 { ports.append(UInt16(20_000 + (start + offset) % 10_000)) }
        guard let held else { return ports }
        return [held] + ports.filter { $0 != held }
    }

    /// Returns whether every port is mapped.
    private func renew(_ leases: inout Leases, for current: ReachabilityFacts) async -> Bool {
        let wishes = current.wishes
        if wishes.isEmpty || leases.router?.gateway != current.interfaces.gateway { leases.release() }
        var address: IPAddress?
        var mappings: [ReachAdvice.Mapping] = []
        if !wishes.isEmpty {
            do throws(PortMappingError) {
                let contact = try await Self.contact(leases.router, at: current.interfaces.gateway)
                leases.router = contact.router
                address = contact.address
                for wish in wishes {
                    mappings.append(await map(wish, at: contact.router, hasAddress: address != nil, &leases))
                }
            } catch {
                mappings = wishes.map { ReachAdvice.Mapping($0.service, port: $0.port, problem: error.description) }
            }
        }
        guard !Task.isCancelled else { return false }
        update { [address, mappings] facts in
            facts.routerAddress = address
            facts.mappings = mappings
        }
        for mapping in mappings {
            let hasNewAddress = mapping.problem == nil && address != current.routerAddress
            guard hasNewAddress || !current.mappings.contains(mapping) else { continue }
            report(mapping, at: address, isPermanent: leases.held[mapping.service]?.isPermanent == true)
        }
        return mappings.allSatisfy { $0.problem == nil }
    }

    /// Searches only if the known router does not respond: after a restart, it may have another URL.
    private static func contact(
        _ known: UPnPRouter?, at gateway: Interfaces.Gateway?
    ) async throws(PortMappingError) -> (router: UPnPRouter, address: IPAddress?) {
        guard let gateway else { throw .noRouter }
        if let known {
            do throws(PortMappingError) {
                let address = try await known.externalAddress()
                return (known, address)
            } catch {
                guard error != .cancelled else { throw error }
            }
        }
        let router = try await UPnPRouter.find(gateway)
        let address = try await router.externalAddress()
        return (router, address)
    }

    private func map(
        _ wish: ReachabilityFacts.Wish, at router: UPnPRouter, hasAddress: Bool, _ leases: inout Leases
    ) async -> ReachAdvice.Mapping {
        let ports = Self.externalPorts(for: wish, of: node, held: leases.held[wish.service]?.externalPort)
        do throws(PortMappingError) {
            let made = try await router.map(wish.port, from: ports, lease: Self.lease)
            leases.held[wish.service] = made
            return ReachAdvice.Mapping(wish.service, port: wish.port, externalPort: made.externalPort)
        } catch {
            // miniupnpd hides a private or CGNAT address, and then refuses without saying why.
            let more = hasAddress ? "" : "; it reports no external address, as when it is offline or behind another NAT"
            return ReachAdvice.Mapping(wish.service, port: wish.port, problem: error.description + more)
        }
    }

    private func report(_ mapping: ReachAdvice.Mapping, at address: IPAddress?, isPermanent: Bool) {
        let subject = JSONValue.string("port \(mapping.port)")
        if let failure = facts.advice.failure(of: mapping) {
            logger.tell(.portMappingFailed, "\(failure.problem); \(failure.remedy)", [.subject: subject])
        } else if let external = mapping.externalPort {
            let source = address.map { "\($0):\(external)" } ?? "its port \(external)"
            let lasting = isPermanent ? "; it supports no leases, so the mapping may outlast this node" : ""
            logger.tell(
                .portMapped, "the router forwards \(source) to port \(mapping.port)\(lasting)", [.subject: subject])
        }
    }
}
