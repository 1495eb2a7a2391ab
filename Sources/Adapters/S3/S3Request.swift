import QuloudCrypto

struct S3Request: Sendable {
    let method: String
    /// Below the store's prefix; nil for the bucket itself.
    let key: String?
    var query: [String: String] = [:]
    var headers: [String] = []
    var body: [UInt8] = []
    var responseMax = 4 << 20

    /// The path and query in SigV4's canonical form. libcurl 7.88 signs them as given, without sorting or escaping.
    func target(in address: BucketAddress) -> String {
        let path = "/" + address.bucket + (key.map { "/" + address.prefix + $0 } ?? "")
        let pairs = query.sorted { $0.key < $1.key }.map { "\($0.key)=\(Self.escaped($0.value))" }
        return pairs.isEmpty ? path : path + "?" + pairs.joined(separator: "&")
    }

    private static func escaped(_ text: String) -> String {
        text.utf8.map { $0.isUnreserved ? String(Unicode.Scalar($0)) : "%" + Hex.encode([$0]).uppercased() }.joined()
    }
}

struct S3Response: Sendable {
    let status: Int
    let body: [UInt8]
    let hasETag: Bool
    /// False if only the end of the connection ended the body, which may then be cut short.
    let isDelimited: Bool
    let retryAfter: Duration?
}
