/// A bucket and a key prefix, written as `s3://bucket/prefix`.
package struct BucketAddress: Sendable, Equatable, CustomStringConvertible {
    let bucket: String
    /// Empty, or ending in a slash.
    let prefix: String

    /// Accepts only characters that need no escaping, because requests use the path as it is.
    package init?(_ text: String) {
        guard text.lowercased().hasPrefix("s3://"), text.utf8.count <= 800 else { return nil }
        var parts = text.dropFirst(5).split(separator: "/", omittingEmptySubsequences: false)
        if parts.last == "" { parts.removeLast() }
        guard let first = parts.first,
            parts.allSatisfy({ !["", ".", ".."].contains($0) && $0.utf8.allSatisfy(\.isUnreserved) })
        else { return nil }
        bucket = String(first)
        prefix = parts.dropFirst().map { "\($0)/" }.joined()
    }

    package var description: String { String("s3://\(bucket)/\(prefix)".dropLast()) }
}

extension UInt8 {
    /// Whether the character stands for itself in a URL (RFC 3986, section 2.3).
    var isUnreserved: Bool {
        switch Unicode.Scalar(self) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~": true
        default: false
        }
    }
}
