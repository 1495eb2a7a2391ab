import QuloudCore
import QuloudServices

/// The relay always works, so nothing here is worse than a note.
extension LinksStatus {
    /// For `quloud status`: only what the user asked for and did not get.
    var findings: [Finding] {
        (advice.mappings ?? []).compactMap { mapping in
            advice.failure(of: mapping).map {
                Finding(.note, .portUnmapped, of: mapping.service.rawValue, $0.problem, hint: $0.remedy)
            }
        }
    }

    /// What `quloud doctor` adds.
    package var diagnosis: [Finding] {
        let single: [Finding?] = [listening, direct, unreachable, unanswered, untried, advice.discoveryFinding]
        let routers: [Finding?] = [advice.secondNAT.map { Finding("network", $0) }, advice.brokerFinding]
        return single.compactMap { $0 } + advice.mappingFindings + routers.compactMap { $0 }
    }

    private var listening: Finding {
        guard let port else {
            return Finding(
                .note, "links", "this node accepts no links; it can only dial members that do",
                hint: "check [links] listen, and the daemon log")
        }
        if let address = loopbackAddress {
            return Finding(
                .note, "links", "listening only on the loopback address \(address), which other machines cannot reach",
                hint: "run `quloud config set links.listen 0.0.0.0:\(port)`")
        }
        // A node whose broker is on loopback has no addresses, and always takes a free port.
        if advice.isPortTemporary, !advice.ownAddresses.isEmpty, advice.mapping(of: .links)?.externalPort == nil {
            return Finding(
                .note, "links",
                "listening on TCP port \(port), which changes at each start, so no forwarding reaches it",
                hint: "free port 4223 and restart the daemon, or choose another port with links.listen")
        }
        let proof = isReachedFromInternet ? ", and a member has reached it from the internet" : ""
        return Finding(.good, "links", "listening on TCP port \(port)\(proof)")
    }

    /// Where the node listens, if that is on loopback although its broker is not.
    private var loopbackAddress: String? {
        // Public names come first. A node whose broker is on loopback reports no addresses of its own.
        guard !advice.ownAddresses.isEmpty, let address = addresses.last, let colon = address.lastIndex(of: ":")
        else { return nil }
        let host = String(address[..<colon])
        return host == "localhost" || IPAddress(literal: host)?.scope == .loopback ? address : nil
    }

    private var direct: Finding? {
        let linked = peers.filter { $0.path == .direct }
        guard !linked.isEmpty else { return nil }
        let list = linked.map { "\($0.title) (\($0.isLocal == true ? "LAN" : "internet"))" }
        return Finding(.good, "links", "direct to \(list.joined(separator: ", "))")
    }

    private var unreachable: Finding? {
        guard let subject = subject(.unreachable) else { return nil }
        let text = "\(subject) relayed, because neither side could connect to the other"
        if let address = loopbackAddress {
            return Finding(
                .note, "links", text + "; this node listens only on \(address)", hint: "change links.listen first")
        }
        guard let port, let remedy = portRemedy else {
            return Finding(
                .note, "links", text, hint: "run `quloud doctor` on the other side; one open port per pair is enough")
        }
        let hints: [String?] = [remedy, advice.carrierNATCheck]
        return Finding(
            .note, "links", text + "; no member is connected to port \(port) from the internet, so it may be closed",
            hint: hints.compactMap { $0 }.joined(separator: "; "))
    }

    private var unanswered: Finding? {
        subject(.unanswered).map {
            Finding(
                .note, "links", "\($0) relayed, because a request for addresses went unanswered",
                hint:
                    "a node does not answer if it is offline, stores nothing for others, runs an older version, or has "
                    + "[links] enabled = false")
        }
    }

    private var untried: Finding? {
        subject(.untried).map {
            Finding(
                .note, "links", "\($0) relayed for now, because no attempt to link has finished",
                hint: "run `quloud doctor` again in a minute")
        }
    }

    /// "garden is", "attic, garden are"; nil if no peer has this obstacle.
    private func subject(_ obstacle: PeerPath.Obstacle) -> String? {
        let names = peers.filter { $0.obstacle == obstacle }.map(\.title)
        return names.isEmpty ? nil : Wording.subject(names)
    }
}

extension ReachAdvice {
    /// Present on a broker host whose invitations name an address that does not work from the internet.
    package var brokerFinding: Finding? {
        guard let broker, let barrier = addressBarrier(forBrokerAt: broker.host, port: broker.port) else { return nil }
        return Finding("broker", barrier)
    }

    fileprivate var mappingFindings: [Finding] {
        (mappings ?? []).compactMap { mapping -> Finding? in
            guard let external = mapping.externalPort else { return nil }
            let source = routerAddress.map { "\($0):\(external)" } ?? "its port \(external)"
            let text = "the router forwards \(source) to port \(mapping.port)"
            guard routerAddress == nil else { return Finding(.good, "network", text) }
            return Finding(
                .note, "network", text + ", but reports no external address",
                hint: "check on the router's status page that it is online and has a public IPv4 address")
        }
    }

    fileprivate var discoveryFinding: Finding? {
        switch discovery {
        case .off: return nil
        case .working: return Finding(.good, "network", "LAN discovery is on")
        case .starting: return Finding(.note, "network", "LAN discovery is waiting for the Avahi daemon")
        case .unavailable:
            return Finding(
                .note, "network", "LAN discovery is unavailable" + (discoveryProblem.map { ": \($0)" } ?? ""),
                hint: "install and start avahi-daemon, so that nodes on the LAN find each other even without the broker"
            )
        }
    }
}

extension Finding {
    fileprivate init(_ subject: String, _ barrier: ReachAdvice.Barrier) {
        self.init(.note, subject, barrier.problem, hint: barrier.remedy)
    }
}
