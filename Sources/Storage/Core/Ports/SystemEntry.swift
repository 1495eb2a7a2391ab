/// The names that a file system, a NAS or a desktop puts into folders unasked. A store neither reads nor deletes such an
/// entry, and a folder with nothing else counts as empty.
package enum SystemEntry {
    private static let names: Set<String> = [
        "lost+found", ".zfs", ".snapshot",
        // Synology and QNAP.
        "@eaDir", "@tmp", "#recycle", "#snapshot", "@Recycle", "@Recently-Snapshot", ".@__thumb", ".streams",
        // Clients of a share.
        ".DS_Store", ".AppleDouble", "Thumbs.db", "desktop.ini", "$RECYCLE.BIN", "System Volume Information",
    ]

    /// - Parameter path: a name, or a relative path, which matches if any of its parts does.
    package static func matches(_ path: String) -> Bool {
        path.split(separator: "/").contains { names.contains(String($0)) || $0.hasPrefix("._") }
    }

    package static func matches(bytes name: [UInt8]) -> Bool { matches(String(decoding: name, as: UTF8.self)) }
}
