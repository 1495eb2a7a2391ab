import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudNATS

/// By what others know the broker that a node runs for them: keys that never change, and certificates made of them.
struct BrokerIdentity: Sendable {
    let secret: SecretBytes
    let keys: FabricKeys
    private let directory: DataDirectory
    /// How long a certificate is good; it is made anew far earlier.
    private static let span: Duration = .seconds(730 * 86_400)

    /// A node without an owner has no words, and draws its own.
    init(_ directory: DataDirectory) throws {
        self.directory = directory
        if access(directory.fabricKey, F_OK) != 0 {
            try SecretFile.fabric.write(SecretBytes(random: FabricKeys.secretCount), to: directory.fabricKey)
        }
        secret = try SecretFile.fabric.read(directory.fabricKey)
        keys = try FabricKeys(secret: secret)
    }

    static func files(_ directory: DataDirectory) -> BrokerConfig.TLS {
        BrokerConfig.TLS(
            certificateFile: directory.broker + "/certificate.pem", keyFile: directory.broker + "/certificate.key",
            authorityFile: directory.broker + "/authority.pem", serverName: FabricKeys.brokerName)
    }

    /// Installs the broker host's route certificate, and returns its server's part; nil if the plan has no cluster.
    func part(of node: NodeID, in plan: ClusterPlan) throws -> BrokerConfig.Cluster? {
        try plan.part(of: node, in: directory.broker) { try keys.credentials(for: node, in: plan, at: plan.issued) }
    }

    /// The server reads them when it starts, and when it is told of members.
    func writeCertificates() throws {
        let files = Self.files(directory)
        let authority = try keys.authorityCertificate()
        // It must stay valid if this machine has started with its clock ahead, and corrects it.
        let age = max(.zero, SystemTime().now.since(FabricKeys.earliest))
        let own = try keys.brokerCertificate(from: FabricKeys.earliest, for: age + Self.span)
        try DataDirectory(path: directory.broker).create()
        for (path, bytes, mode) in [
            (files.authorityFile ?? "", authority, 0o644), (files.certificateFile, own + authority, 0o644),
            (files.keyFile, try keys.brokerKey(), 0o600),
        ] as [(String, [UInt8], UInt16)] {
            try AtomicFile.write(bytes, to: Array(path.utf8), permissions: mode, replacing: true)
        }
    }
}

extension BrokerConfig.Member {
    init(_ member: Member) {
        self.init(key: NKeySeed.publicText(member.login), permissions: .member(member.node, member.roles))
    }
}
