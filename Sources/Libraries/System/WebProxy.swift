/// The proxy that the environment names for web requests. libcurl reads the variables itself, `no_proxy` too.
package enum WebProxy {
    /// A proxy would take such an address for its own machine, and libcurl sends it there unless told not to.
    package static func isBypassed(for address: String) -> Bool {
        let start = address.firstRange(of: "://")?.upperBound ?? address.startIndex
        let authority = address[start...].prefix { !"/?#".contains($0) }.lowercased()
        let host = authority.split(separator: "@").last ?? ""
        return ["127.0.0.1:", "localhost:", "[::1]:"].contains { (host + ":").hasPrefix($0) }
    }

    /// The variable that libcurl heeds for this address, unless `no_proxy` exempts it. Its value may hold a password.
    package static func variable(for address: String, in environment: [String: String] = Environment.all()) -> String? {
        guard !isBypassed(for: address) else { return nil }
        let own = address.lowercased().hasPrefix("http://") ? ["http_proxy"] : ["https_proxy", "HTTPS_PROXY"]
        return (own + ["all_proxy", "ALL_PROXY"]).first { environment[$0]?.isEmpty == false }
    }

    /// Ends the text of a failed request; empty without a proxy.
    package static func remark(for address: String) -> String {
        variable(for: address).map { " (requests go through the proxy in \($0), unless no_proxy names the host)" } ?? ""
    }
}
