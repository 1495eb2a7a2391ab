import FoundationEssentials
import QuloudCore

/// The greeting (`INFO`) of a NATS server, as far as it concerns us.
package struct NATSServerInfo: Sendable, Equatable, Decodable {
    package let version: String
    /// Largest message in bytes, headers included.
    package let maxPayload: Int
    package let serverName: String
    /// New at every start.
    let serverID: String
    package let jetStream: Bool
    package let tlsRequired: Bool
    package let tlsAvailable: Bool
    /// The server wants a certificate from its clients.
    package let tlsVerify: Bool
    /// The name of the cluster that it belongs to, if it does.
    package let cluster: String?
    /// This machine's address. A forwarder can correct it only in the greeting before TLS. libnats overwrites it with
    /// later greetings, which name the forwarder, so its value is of no use.
    let clientIP: String?

    /// Quloud has set its cluster up, so the other servers are near.
    var isInManagedCluster: Bool { cluster?.hasPrefix(ClusterPlan.namePrefix) == true }

    private enum CodingKeys: String, CodingKey {
        case version
        case maxPayload = "max_payload"
        case serverName = "server_name"
        case serverID = "server_id"
        case jetStream = "jetstream"
        case tlsRequired = "tls_required"
        case tlsAvailable = "tls_available"
        case tlsVerify = "tls_verify"
        case cluster
        case clientIP = "client_ip"
    }

    package init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        version = try values.decode(String.self, forKey: .version)
        maxPayload = try values.decode(Int.self, forKey: .maxPayload)
        serverName = try values.decodeIfPresent(String.self, forKey: .serverName) ?? ""
        serverID = try values.decodeIfPresent(String.self, forKey: .serverID) ?? ""
        jetStream = try values.decodeIfPresent(Bool.self, forKey: .jetStream) ?? false
        tlsRequired = try values.decodeIfPresent(Bool.self, forKey: .tlsRequired) ?? false
        tlsAvailable = try values.decodeIfPresent(Bool.self, forKey: .tlsAvailable) ?? false
        tlsVerify = try values.decodeIfPresent(Bool.self, forKey: .tlsVerify) ?? false
        cluster = try values.decodeIfPresent(String.self, forKey: .cluster)
        clientIP = try values.decodeIfPresent(String.self, forKey: .clientIP)
    }

    /// Parses one `INFO {…}` line; nil when it is something else.
    package init?(line: [UInt8]) {
        guard line.starts(with: Array("INFO ".utf8)) else { return nil }
        guard let info = try? JSONDecoder().decode(Self.self, from: Data(line.dropFirst(5))) else { return nil }
        self = info
    }
}
