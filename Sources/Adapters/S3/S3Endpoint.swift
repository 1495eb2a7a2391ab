import QuloudSystem

/// The URL of an S3 service: a scheme, a host and perhaps a port. Without a scheme, it is HTTPS.
package struct S3Endpoint: Sendable, Equatable, CustomStringConvertible {
    package let description: String
    /// The host, and the port unless it is the usual one.
    let authority: String

    package init?(_ text: String) {
        var rest = text.lowercased()[...]
        let scheme = ["http://", "https://"].first { rest.hasPrefix($0) }
        rest = rest.dropFirst(scheme?.count ?? 0)
        if rest.last == "/" { rest.removeLast() }
        var host = rest
        if rest.last != "]", let colon = rest.lastIndex(of: ":") {
            guard let port = UInt16(rest[colon...].dropFirst()), port > 0 else { return nil }
            host = rest[..<colon]
        }
        let isIPv6 =
            host.first == "[" && host.last == "]"
            && host.dropFirst().dropLast().allSatisfy { "0123456789abcdef:.".contains($0) }
        guard !host.isEmpty, isIPv6 || host.utf8.allSatisfy(\.isUnreserved) else { return nil }
        description = (scheme ?? "https://") + rest
        authority = String(rest.hasSuffix(scheme == "http://" ? ":80" : ":443") ? host : rest)
    }

    var isOnLoopback: Bool { WebProxy.isBypassed(for: description) }

    package static func isRegion(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count) && text.utf8.allSatisfy(\.isUnreserved)
    }
}
