/// What a browser or a program asks, read once and never decoded a second time.
package struct HTTPRequest: Sendable, Equatable {
    package enum Method: String, Sendable { case get = "GET", head = "HEAD", post = "POST", put = "PUT" }

    package var method: Method
    /// Parts between slashes, decoded, byte for byte. What one part holds, a slash too, never makes two of it.
    package var path: [[UInt8]]
    package var query: [String: [UInt8]]
    /// Names in lower case. Of one that came twice, both, with a comma.
    package var headers: [String: String]
    package var body: [UInt8] = []
    /// In place of `body`, for a route that takes a large one.
    var file: BodyFile?
    /// The limited token that it came with, if that is valid.
    var token: AccessToken?

    /// nil for a target that is none.
    package init?(_ method: Method, _ target: String, headers: [String: String] = [:], body: [UInt8] = []) {
        guard target.first == "/" else { return nil }
        let halves = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        self.method = method
        self.headers = headers
        self.body = body
        path = []
        for part in halves[0].split(separator: "/") {
            guard let bytes = PercentText.bytes(part) else { return nil }
            path.append(bytes)
        }
        query = [:]
        for field in halves.dropFirst().joined().split(separator: "&") {
            let pair = field.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            // Forms write spaces as plus signs.
            let value = pair.dropFirst().joined().replacing("+", with: " ")
            guard let name = PercentText.bytes(pair[0]), let value = PercentText.bytes(value) else { return nil }
            guard let name = String(validating: name, as: UTF8.self) else { return nil }
            query[name] = value
        }
    }

    /// The parts as text; what is none stands for no known place.
    package var place: [String] { path.map { String(validating: $0, as: UTF8.self) ?? "\u{FFFD}" } }

    package func text(_ name: String) -> String? { query[name].flatMap { String(validating: $0, as: UTF8.self) } }

    /// A parameter that should be text, and is not UTF-8. Only paths may be any bytes.
    var undecodableParameter: String? {
        query.keys.sorted().first { !["path", "after"].contains($0) && text($0) == nil }
    }
}

/// Bytes as they stand in addresses.
package enum PercentText {
    private static let plain = Set("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~".utf8)
    private static let digits = Array("0123456789ABCDEF".utf8)

    package static func text(_ bytes: some Sequence<UInt8>) -> String {
        var result: [UInt8] = []
        for byte in bytes {
            result +=
                plain.contains(byte) ? [byte] : [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// nil for a percent sign without two digits behind it.
    package static func bytes(_ text: some StringProtocol) -> [UInt8]? {
        var result: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                result.append(byte)
                continue
            }
            guard let high = digit(rest.popFirst()), let low = digit(rest.popFirst()) else { return nil }
            result.append(high << 4 | low)
        }
        return result
    }

    private static func digit(_ byte: UInt8?) -> UInt8? {
        byte.flatMap { Character(UnicodeScalar($0)).hexDigitValue }.map(UInt8.init)
    }
}
