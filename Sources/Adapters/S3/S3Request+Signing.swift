import Glibc
import QuloudCore
import QuloudCrypto

/// AWS Signature Version 4. libcurl can sign too, but the one in Debian 13 gets some escaped queries wrong.
extension S3Request {
    private static let algorithm = "AWS4-HMAC-SHA256"

    /// All headers of the request, as "name: value", with its signature.
    func signedHeaders(_ settings: S3Settings, _ credentials: S3Credentials) -> [String] {
        let moment = Self.currentTime()
        var all = headers
        if hasUnsignedPayload, all["content-md5"] == nil { all["content-md5"] = checksum }
        let payloadHash = hasUnsignedPayload && all["content-md5"] != nil ? "UNSIGNED-PAYLOAD" : SHA256.hash(body).hex
        all["host"] = settings.endpoint.authority
        all["x-amz-date"] = moment
        all["x-amz-content-sha256"] = payloadHash
        all["x-amz-security-token"] = credentials.sessionToken
        if method == "PUT" { all["content-type"] = "application/octet-stream" }

        let sorted = all.sorted { $0.key < $1.key }
        let names = sorted.map(\.key).joined(separator: ";")
        let headerLines = sorted.map { "\($0.key):\($0.value)\n" }.joined()
        let canonical = [method, path(in: settings.address), canonicalQuery, headerLines, names, payloadHash]
        let requestHash = SHA256.hash(Array(canonical.joined(separator: "\n").utf8)).hex

        let scopeParts = [String(moment.prefix(8)), settings.region, "s3", "aws4_request"]
        let scope = scopeParts.joined(separator: "/")
        let statement = [Self.algorithm, moment, scope, requestHash].joined(separator: "\n")
        var key = Array("AWS4\(credentials.secret)".utf8)
        for part in scopeParts { key = HMACSHA256.authenticate(key: key, parts: Array(part.utf8)).bytes }
        let signature = HMACSHA256.authenticate(key: key, parts: Array(statement.utf8)).hex

        let proof = "Credential=\(credentials.keyID)/\(scope), SignedHeaders=\(names), Signature=\(signature)"
        return sorted.map { "\($0.key): \($0.value)" } + ["Authorization: \(Self.algorithm) \(proof)"]
    }

    /// Has the object locked in compliance mode, which nobody can lift. Services demand a checksum for that.
    mutating func lock(until end: Timestamp) {
        headers["x-amz-object-lock-mode"] = "COMPLIANCE"
        headers["x-amz-object-lock-retain-until-date"] = Self.text(of: end)
        addChecksum()
    }

    mutating func addChecksum() { headers["content-md5"] = checksum }

    private var checksum: String? { MD5.hash(body).map { Base64.encode($0) } }

    /// Such as 2027-01-02T03:04:05Z.
    static func text(of moment: Timestamp) -> String { text(of: time_t(moment.seconds), as: "%Y-%m-%dT%H:%M:%SZ") }

    /// Such as 20270102T030405Z.
    private static func currentTime() -> String { text(of: time(nil), as: "%Y%m%dT%H%M%SZ") }

    private static func text(of moment: time_t, as format: String) -> String {
        var seconds = moment
        var parts = tm()
        gmtime_r(&seconds, &parts)
        var text = [UInt8](repeating: 0, count: 32)
        let count = strftime(&text, text.count, format, &parts)
        return String(decoding: text.prefix(count), as: UTF8.self)
    }
}
