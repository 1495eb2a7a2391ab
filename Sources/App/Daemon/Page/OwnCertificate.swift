import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudReachability
import QuloudRuntime
import QuloudSystem

/// The self-signed certificate of the web UI. It stays the same for as long as it can, because a browser warns about
/// each new one.
struct OwnCertificate {
    let chain: [UInt8]
    let key: [UInt8]

    /// Apple's systems refuse certificates that last longer than 825 days.
    private static let lifetime: Int64 = 820 * 86_400
    private static let renewedBefore: Int64 = 30 * 86_400

    /// mDNS, and what home routers append.
    private static let homeDomains = ["local", "lan", "home", "home.arpa", "internal", "localdomain", "fritz.box"]

    /// The names that lead to this machine on a LAN.
    static var names: [String] {
        let name = HostName.current.lowercased()
        guard !name.isEmpty, name.utf8.count < 58, ConfigurationCheck.hostName(name) == nil else { return [] }
        return name.contains(".") ? [name] : [name] + homeDomains.map { "\(name).\($0)" }
    }

    static func isDue(in directory: DataDirectory) -> Bool {
        guard let chain = try? file(in: directory).read(), let end = Certificates.ends(pem: chain).first else {
            return false
        }
        let now = SystemTime().now
        let left = end - now.seconds
        // One that was made while the clock was ahead is not valid yet. An unset clock could make no better one.
        return left <= renewedBefore || left > lifetime + 86_400 && now >= FabricKeys.earliest
    }

    private static func file(in directory: DataDirectory) -> StateFile<[UInt8]> {
        StateFile<[UInt8]>("page.pem", in: directory.state, remedy: "browsers will warn about its successor") {
            Certificates.ends(pem: $0).isEmpty ? nil : $0
        } encode: {
            $0
        }
    }

    init(in directory: DataDirectory, hosts: [String]) throws {
        let keyPath = Array(directory.pageKey.utf8)
        let file = Self.file(in: directory)
        let now = SystemTime().now.milliseconds / 1000
        if let chain = file.readOrDiscard(), let key = try? KeyFile.read(keyPath), !Self.isDue(in: directory) {
            guard key.starts(with: "-----BEGIN".utf8) else {
                throw Failure(.failed, "\(directory.pageKey) is damaged", hint: "delete it; the node makes a new one")
            }
            (self.chain, self.key) = (chain, key)
            return
        }
        let all = Self.names + hosts + ["localhost", "127.0.0.1"] + [NetworkAddress.own].compactMap(\.self)
        let names = all.filter { !$0.contains(":") }.map { (IPAddress(literal: $0) == nil ? "DNS:" : "IP:") + $0 }
        (chain, key) = try Certificates.forBrowsers(
            named: all[0], alternatives: names, Certificates.Span(begin: now - 86_400, end: now + Self.lifetime))
        // Without the certificate, a crash in between leaves nothing that looks like a pair.
        try file.write(nil)
        try KeyFile.write(key, to: keyPath, replacing: true)
        try file.write(chain)
    }
}
