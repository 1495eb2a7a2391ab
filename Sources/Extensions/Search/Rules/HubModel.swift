/// The name of a file on Hugging Face.
package struct HubModel: Sendable, Equatable {
    /// Below the hub's address.
    package let route: String
    package let fileName: String

    /// Accepts `OWNER/REPOSITORY/FILE`, and the address of the file or of its page.
    package init?(_ text: String) {
        var parts = text.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        if parts.first == "https:" { parts.removeFirst() }
        if parts.first == "huggingface.co" || parts.first == "hf.co" { parts.removeFirst() }
        guard parts.count >= 3, parts.allSatisfy(Self.isPlain), let last = parts.last else { return nil }
        let hasRevision = parts.count >= 5 && ["blob", "resolve"].contains(parts[2])
        let place: [String] = hasRevision ? Array(parts[3...]) : ["main"] + parts[2...]
        route = "\(parts[0])/\(parts[1])/resolve/" + place.joined(separator: "/")
        fileName = last
    }

    private static func isPlain(_ part: String) -> Bool {
        !part.hasPrefix(".") && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.+".contains($0)) }
    }
}

package struct FetchedModel: Codable, Sendable, Equatable {
    package let path: String
    package let bytes: Int64
    package let sha256: String

    package init(path: String, bytes: Int64, sha256: String) {
        (self.path, self.bytes, self.sha256) = (path, bytes, sha256)
    }
}
