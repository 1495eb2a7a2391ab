import QuloudCore
import QuloudCrypto

extension ForeignParser {
    /// What the hosts of a broker, and those who would be, tell each other.
    static let hosting = [clusterPlan, hostOffer, hostAssignment, hostCredentials, takeoverNotice, networkRole]

    private static let seed = SecretBytes(copying: [UInt8](repeating: 3, count: 32))
    private static let coHosts = ["192.168.1.21", "attic.example", "fd00::2"].compactMap { host in
        CoHostAddress(host: host, port: 4222, routePort: 4224).map { CoHost(NodeID(ForeignKeys.requestHash), at: $0) }
    }
    private static let plan = ClusterPlan(
        rosterNumber: 7, issued: ForeignKeys.now, generation: ForeignKeys.requestHash, coHosts: coHosts)

    /// The signer may be hostile too, so the fuzzer's bytes get a valid signature.
    private static func signed(_ body: [UInt8], as name: String) throws -> ([UInt8], Ed25519.KeyPair) {
        let signer = try Ed25519.KeyPair(seed: seed)
        return (body + signer.sign(Array("quloud/v1/\(name)".utf8) + body), signer)
    }

    private static func unsigned(_ message: [UInt8]) -> [UInt8] { message.dropLast(Ed25519.signatureCount) }

    private static func sampleCredentials() throws -> HostCredentials {
        try FabricKeys(secret: seed).credentials(for: coHosts[0].node, in: plan, at: ForeignKeys.now)
    }

    private static let clusterPlan = ForeignParser("cluster-plan") {
        [unsigned(plan.signed(by: try Ed25519.KeyPair(seed: seed)))]
    } parse: { body in
        let (bytes, signer) = try signed(body, as: "cluster_plan")
        return .canonical(try ClusterPlan.verified(bytes, by: signer.publicKey).signed(by: signer), bytes)
    }

    private static let hostOffer = ForeignParser("host-offer") {
        coHosts.map { HostOffer($0.address, replyKey: ForeignKeys.requestHash).encoded }
    } parse: { bytes in
        let host = try HostOffer.parse(bytes).address.host
        return .promise(!host.utf8.contains { $0 <= 32 || "\",\\/@$".utf8.contains($0) }, "an address is not plain")
    }

    private static let hostAssignment = ForeignParser("host-assignment") {
        let assignment = HostAssignment(plan: [1, 2, 3], credentials: try sampleCredentials())
        return [
            unsigned(
                try assignment.signed(by: Ed25519.KeyPair(seed: seed), for: SealedBox.KeyPair(seed: seed).publicKey))
        ]
    } parse: { body in
        let (bytes, signer) = try signed(body, as: "host_assignment")
        _ = try HostAssignment.verified(bytes, by: signer.publicKey, for: SealedBox.KeyPair(seed: seed))
        return .taken
    }

    private static let hostCredentials = ForeignParser("host-credentials") {
        [try sampleCredentials().encoded]
    } parse: { bytes in
        .canonical(try HostCredentials.parse(bytes).encoded, bytes)
    }

    private static let networkRole = ForeignParser("network-role") {
        [NetworkRole(.member, of: coHosts[0].node, at: "hub.example:4222").encoded]
    } parse: { bytes in
        guard let role = NetworkRole(bytes) else { throw MessageError.malformed }
        return .promise(NetworkRole(role.encoded) != nil, "a role cannot be read back")
    }

    private static let takeoverNotice = ForeignParser("takeover-notice") {
        let key = ForeignKeys.requestHash
        let notice = TakeoverNotice(
            formerKey: key, formerNumber: 7, fabricKey: key, authority: key, addresses: ["attic:4222"])
        return [unsigned(notice.signed(by: try Ed25519.KeyPair(seed: seed)))]
    } parse: { body in
        let (bytes, signer) = try signed(body, as: "takeover_notice")
        _ = try TakeoverNotice.verified(bytes, from: NodeID(signer.publicKey), continuing: ForeignKeys.requestHash)
        return .taken
    }
}
