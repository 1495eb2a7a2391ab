import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem

/// The self-signed certificate of the web UI. It stays the same for as long as it can, because a browser warns about
/// each new one.
struct OwnCertificate {
    let chain: [UInt8]
    let key: [UInt8]

    /// Apple's systems refuse certificates that last longer than 825 days.
    private static let lifetime: Int64 = 820 * 86_400
    private static let renewedBefore: Int64 = 30 * 86_400

    /// The names that lead to this machine on a LAN.
    static var names: [String] {
        let name = QuloudNode.hostName.lowercased()
        guard !name.isEmpty, name.utf8.count < 58, ConfigurationCheck.hostName(name) == nil else { return [] }
        return name.contains(".") ? [name] : [name, name + ".local"]
    }

    init(in directory: DataDirectory, hosts: [String]) throws {
        let (chainPath, keyPath) = (Array(directory.pageCertificate.utf8), Array(directory.pageKey.utf8))
        let now = SystemTime().now.milliseconds / 1000
        if let chain = try AtomicFile.read(chainPath, sizeMax: 1 << 20), let key = try? KeyFile.read(keyPath),
            let end = Certificates.ends(pem: chain).first, end - now > Self.renewedBefore
        {
            (self.chain, self.key) = (chain, key)
            return
        }
        let all = Self.names + hosts + ["localhost", "127.0.0.1"] + [NetworkAddress.own].compactMap(\.self)
        let names = all.filter { !$0.contains(":") }.map { (IPAddress(literal: $0) == nil ? "DNS:" : "IP:") + $0 }
        (chain, key) = try Certificates.forBrowsers(
            named: all[0], alternatives: names, Certificates.Span(begin: now - 86_400, end: now + Self.lifetime))
        // Without the certificate, a crash in between leaves nothing that looks like a pair.
        _ = try AtomicFile.remove(chainPath)
        try KeyFile.write(key, to: keyPath, replacing: true)
        try AtomicFile.write(chain, to: chainPath, permissions: 0o644, replacing: true)
    }
}
