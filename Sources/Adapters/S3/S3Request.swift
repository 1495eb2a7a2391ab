import QuloudCrypto

struct S3Request: Sendable {
    let method: String
    /// Below the store's prefix; nil for the bucket itself.
    let key: String?
    var query: [String: String] = [:]
    /// By their names, in lower case.
    var headers: [String: String] = [:]
    var body: [UInt8] = []
    var responseMax = 4 << 20
    /// Only its MD5 is signed.
    var hasUnsignedPayload = false

    func path(in address: BucketAddress) -> String {
        "/" + address.bucket + (key.map { "/" + address.prefix + $0 } ?? "")
    }

    /// Sorted and escaped, as it is signed.
    var canonicalQuery: String {
        query.sorted { $0.key < $1.key }.map { "\($0.key)=\(Self.escaped($0.value))" }.joined(separator: "&")
    }

    func target(in address: BucketAddress) -> String { path(in: address) + (query.isEmpty ? "" : "?" + canonicalQuery) }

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
    var contentRange: String?
    /// Only a versioned bucket sends one.
    var version: String?
}
