import QuloudCore

/// A remote of rclone and a folder in it, written as `rclone:remote:path`.
package struct RemoteAddress: Sendable, Equatable, CustomStringConvertible {
    package let remote: String
    package let path: String

    package init?(_ text: String) {
        guard StoreKind(place: text) == .remote, text.utf8.count <= 800 else { return nil }
        self.init(inRclone: text.dropFirst(StoreKind.remotePrefix.count))
    }

    /// Nil for a local path, and for a connection string, which could set any option.
    init?(inRclone text: Substring) {
        guard let colon = text.firstIndex(of: ":"), Self.isName(text[..<colon]) else { return nil }
        var path = text[text.index(after: colon)...]
        while path.count > 1, path.last == "/" { path.removeLast() }
        // rclone's configuration file would trim white space, and replace %(name)s.
        guard String(path).plain(sizeMax: .max) == path, path.last?.isWhitespace != true, !path.contains("%(") else {
            return nil
        }
        (remote, self.path) = (String(text[..<colon]), String(path))
    }

    package var description: String { "\(StoreKind.remotePrefix)\(remote):\(path)" }

    private static func isName(_ text: Substring) -> Bool {
        let isPlain = text.unicodeScalars.allSatisfy {
            $0.properties.isAlphabetic || ("0"..."9").contains($0) || "_-.+@ ".unicodeScalars.contains($0)
        }
        return isPlain && !text.isEmpty && text.first != "-" && text.first != " " && text.last != " "
    }
}
