import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// The broker host's `CoHostList`.
private struct StoredCoHosts: Codable {
    struct Host: Codable {
        let node: String
        let host: String
        let port: UInt16
        let routePort: UInt16
    }
    let coHosts: [Host]
    let generation: String
    let recoveredAt: UInt64?

    init(_ list: CoHostList) {
        coHosts = list.chosen.map {
            Host(
                node: $0.node.description, host: $0.address.host, port: $0.address.port, routePort: $0.address.routePort
            )
        }
        generation = list.generation.hex
        recoveredAt = list.recoveredAt
    }

    var list: CoHostList? {
        let chosen = coHosts.compactMap { saved -> CoHost? in
            let address = CoHostAddress(host: saved.host, port: saved.port, routePort: saved.routePort)
            guard let address, let node = NodeID(hex: saved.node) else { return nil }
            return CoHost(node, at: address)
        }
        guard chosen.count == coHosts.count, let generation = Bytes32(hex: generation) else { return nil }
        return CoHostList(chosen, generation: generation, recoveredAt: recoveredAt)
    }
}

/// A member's offer, and the part that it was given. Bytes are in hexadecimal.
package struct OfferRecord: Codable, Sendable, Equatable {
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
    package var listenHost: String { address?.isLoopback == true ? host : "0.0.0.0" }

    package var verifiedPlan: ClusterPlan? {
        try? ClusterPlan.verified(Hex.decode(plan) ?? [], by: Bytes32(hex: fabricKey) ?? Bytes32())
    }

    /// Where this machine reaches its own server; nil if it runs none.
    package var ownURL: String? {
        guard credentials != nil, let address else { return nil }
        return "tls://" + (address.isLoopback ? address.broker : "127.0.0.1:\(port)")
    }
}

/// A takeover, until all members have followed and the former host has had time to return.
struct TakeoverRecord: Codable, Sendable {
    /// Where and until when the former host is told of it.
    struct FormerHost: Codable, Sendable {
        let node: String
        let addresses: [String]
        let authority: String
        let toldUntil: Int64
    }

    let formerKey: String
    let formerNumber: UInt64
    var awaited: [String]
    var formerHost: FormerHost?
}

extension StateDirectory {
    package var cluster: StateFile<CoHostList> {
        let remedy = "the broker runs on this machine alone until you restore it, or run `quloud hub add` again"
        return StateFile(json: "cluster.json", in: self, remedy: remedy) { (stored: StoredCoHosts) in
            stored.list
        } encode: {
            StoredCoHosts($0)
        }
    }

    package var offer: StateFile<OfferRecord> {
        StateFile(json: "offer.json", in: self, remedy: "delete it, and run `quloud hub offer` again")
    }

    var takeover: StateFile<TakeoverRecord> {
        let remedy = "delete it, and invite the members that have not followed"
        return StateFile(json: "takeover.json", in: self, remedy: remedy) { (record: TakeoverRecord) in
            Bytes32(hex: record.formerKey) == nil ? nil : record
        } encode: {
            $0
        }
    }

    /// A member's copy of the signed plan.
    var clusterPlan: StateFile<[UInt8]> {
        StateFile("cluster.plan", in: self, remedy: "the broker host sends it again") {
            _ = try WireReader($0, expecting: .clusterPlan)
            return $0
        } encode: {
            $0
        }
    }

    /// The addresses that the broker host last listed, one in each line.
    var brokerAddresses: StateFile<[String]> {
        StateFile("broker/addresses", in: self, remedy: "the node lists its current addresses instead") { bytes in
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
            return lines.allSatisfy { $0.utf8.count <= 255 && $0.contains(":") && $0 == $0.plain(sizeMax: 255) }
                ? lines : nil
        } encode: {
            Array(($0.joined(separator: "\n") + "\n").utf8)
        }
    }

    /// nil unless the offer is for the network that the node is in now.
    package func currentOffer() throws -> OfferRecord? {
        guard let record = try offer.read() else { return nil }
        return try record.fabricKey == roster.read()?.fabricKey.hex ? record : nil
    }

    /// Deletes what a broker host keeps about its network.
    package func forgetHosting() throws {
        try cluster.write(nil)
        try takeover.write(nil)
        try members.write(nil)
    }
}
