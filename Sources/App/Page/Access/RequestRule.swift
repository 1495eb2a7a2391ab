import QuloudCore

/// Whether a request may be looked at: pure. What it may see and do, `Access` decides afterwards.
///
/// Against web pages that use the browser of somebody here: by a name of their own that leads to this machine (DNS rebinding), by forms,
/// pictures and scripts, or in a frame.
package struct RequestRule: Sendable {
    /// By which names and addresses the page is reached, without ports, in lower case: those that lead here by nature, and what the
    /// configuration adds.
    package var hosts: Set<String>
    /// Addresses that are numbers cannot be pointed elsewhere by anybody; a server for other machines has several.
    package var allowsNumbers: Bool
    /// For the setup, when nobody has said yet what this machine is called. Only with TLS, where a browser refuses a
    /// name that was pointed here.
    package var allowsAnyName = false

    package static let loopback: Set<String> = ["localhost", "127.0.0.1", "[::1]"]

    package init(hosts: some Sequence<String> = [], allowsNumbers: Bool = false) {
        self.hosts = Self.loopback.union(hosts.map { $0.lowercased() })
        self.allowsNumbers = allowsNumbers
    }

    /// nil when it may.
    package func complaint(about request: HTTPRequest) -> Failure? {
        let host = request.headers["host"] ?? ""
        guard allows(host) else {
            return Failure(
                .usage, "the web UI does not accept the host name \"\(Self.name(of: host).prefix(100))\"",
                hint: "use the address that `quloud page` prints, or add this name to [page] hosts")
        }
        if let origin = request.headers["origin"], !Self.isSame(origin, host) { return Self.foreign }
        guard let site = request.headers["sec-fetch-site"], site != "same-origin", site != "none" else { return nil }
        // A link from elsewhere may lead to the front door, and to nothing behind it.
        let isVisit = request.headers["sec-fetch-mode"] == "navigate" && request.headers["sec-fetch-dest"] == "document"
        return isVisit && request.method == .get && request.path.isEmpty ? nil : Self.foreign
    }

    private static let foreign = Failure(
        .usage, "cross-site requests are not allowed",
        hint: "open the web UI directly, at the address that `quloud page` prints")

    package func allows(_ host: String) -> Bool {
        let name = Self.name(of: host.lowercased())
        return allowsAnyName || hosts.contains(name) || allowsNumbers && Self.isNumber(name)
    }

    /// Without its port: whoever forwards one chooses it.
    private static func name(of host: String) -> String {
        guard let colon = host.lastIndex(of: ":"), host[host.index(after: colon)...].allSatisfy(\.isNumber),
            host.first != "[" || host[..<colon].last == "]"
        else { return host }
        return String(host[..<colon])
    }

    private static func isNumber(_ name: String) -> Bool {
        if name.first == "[" { return name.last == "]" }
        let parts = name.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts.allSatisfy { UInt8($0) != nil }
    }

    private static func isSame(_ origin: String, _ host: String) -> Bool {
        ["http://", "https://"].contains { origin.lowercased() == $0 + host.lowercased() }
    }
}
