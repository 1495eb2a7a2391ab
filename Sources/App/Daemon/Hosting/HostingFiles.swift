import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudFiles

/// A small JSON file in the data directory that only the node's user may read.
struct StateFile<Content: Codable & Sendable>: Sendable {
    let path: String
    /// What to do if it is damaged.
    let remedy: String

    var damaged: Failure { Failure(.failed, "\(path) is damaged", hint: remedy) }

    func read() throws -> Content? {
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) else { return nil }
        guard let content = try? JSONDecoder().decode(Content.self, from: Data(bytes)) else { throw damaged }
        return content
    }

    func write(_ content: Content) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        let bytes = Array(try encoder.encode(content)) + [UInt8(ascii: "\n")]
        try AtomicFile.write(bytes, to: Array(path.utf8), permissions: 0o600, replacing: true)
    }

    func remove() throws { _ = try AtomicFile.remove(Array(path.utf8)) }
}

/// The broker host's `CoHostList`.
struct ClusterRecord: Codable, Sendable {
    struct Host: Codable, Sendable {
        let node: String
        let host: String
        let port: UInt16
        let routePort: UInt16
    }
    let coHosts: [Host]
    let generation: String
    let recoveredAt: UInt64?
}

extension StateFile<ClusterRecord> {
    func list() throws -> CoHostList {
        guard let record = try read() else { return CoHostList() }
        guard let generation = Bytes32(hex: record.generation) else { throw damaged }
        let coHosts = try record.coHosts.map { saved in
            guard let node = NodeID(hex: saved.node),
                let address = CoHostAddress(host: saved.host, port: saved.port, routePort: saved.routePort)
            else { throw damaged }
            return CoHost(node, at: address)
        }
        return CoHostList(coHosts, generation: generation, recoveredAt: record.recoveredAt)
    }

    func save(_ list: CoHostList) throws {
        let hosts = list.chosen.map {
            ClusterRecord.Host(
                node: $0.node.description, host: $0.address.host, port: $0.address.port, routePort: $0.address.routePort
            )
        }
        try write(ClusterRecord(coHosts: hosts, generation: list.generation.hex, recoveredAt: list.recoveredAt))
    }
}

/// A member's offer, and the part that it was given. Bytes are in hexadecimal.
struct OfferRecord: Codable, Sendable, Equatable {
    /// The consent holds only for this network.
    let fabricKey: String
    var host = ""
    /// The operator named the host, so it does not follow the machine's address.
    var isFixed = false
    var port: UInt16 = 0
    var routePort: UInt16 = 0
    var plan = ""
    /// For the generation of `plan`; nil unless this node is one of its co-hosts.
    var credentials: String?
    var equippedAt: Int64 = 0

    var address: CoHostAddress? { CoHostAddress(host: host, port: port, routePort: routePort) }
    var listenHost: String { address?.isLoopback == true ? host : "0.0.0.0" }

    var verifiedPlan: ClusterPlan? {
        try? ClusterPlan.verified(Hex.decode(plan) ?? [], by: Bytes32(hex: fabricKey) ?? Bytes32())
    }

    /// Where this machine reaches its own server; nil if it runs none.
    var ownURL: String? {
        guard credentials != nil, let address else { return nil }
        return "tls://" + (address.isLoopback ? address.broker : "127.0.0.1:\(port)")
    }
}

/// A takeover, until all members have followed.
struct TakeoverRecord: Codable, Sendable {
    let formerKey: String
    let formerNumber: UInt64
    var awaited: [String]
}

extension DataDirectory {
    var cluster: StateFile<ClusterRecord> {
        .init(path: path + "/cluster.json", remedy: "delete it, start the node, and run `quloud hub add` again")
    }
    var offer: StateFile<OfferRecord> {
        .init(path: path + "/offer.json", remedy: "delete it, start the node, and run `quloud hub offer` again")
    }
    var takeover: StateFile<TakeoverRecord> {
        .init(path: path + "/takeover.json", remedy: "delete it, and invite the members that have not followed")
    }
    /// A member's copy of the signed plan.
    var clusterPlan: String { path + "/cluster.plan" }
    /// The folder of a co-host's server.
    var coHost: String { path + "/cohost" }
    /// The roster from before a takeover, until the nodes that it lost have been retired.
    var formerRoster: String { path + "/friends.former" }

    /// nil unless the offer is for the network that the node is in now.
    func currentOffer() throws -> OfferRecord? {
        guard let record = try offer.read() else { return nil }
        return try record.fabricKey == RosterFile(self).read()?.fabricKey.hex ? record : nil
    }

    /// Deletes what a broker host keeps about its network.
    func forgetHosting() throws {
        try cluster.remove()
        try takeover.remove()
        _ = try AtomicFile.remove(Array(members.utf8))
    }
}
