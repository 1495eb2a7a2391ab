import QuloudCore

/// Tells a complete dump of pg_dump, pg_dumpall or mariadb-dump by the comment that each writes last.
package enum DumpFormat {
    /// Where the dumps of a set's servers are in a snapshot.
    package static let folder = "/srv/quloud-dumps"
    /// Bytes at either end that tell.
    package static let endSize = 1024

    private static let headings = [
        "PostgreSQL database dump\n", "PostgreSQL database cluster dump\n", "MariaDB dump ", "MySQL dump ",
    ]
    private static let endings = [
        "PostgreSQL database dump complete\n", "PostgreSQL database cluster dump complete\n", "Dump completed",
    ]

    static func isStart(_ bytes: [UInt8]) -> Bool { has(headings, in: bytes.prefix(endSize)) }

    package static func isEnd(_ bytes: [UInt8]) -> Bool { has(endings, in: bytes.suffix(endSize)) }

    private static func has(_ comments: [String], in bytes: ArraySlice<UInt8>) -> Bool {
        let text = [UInt8(ascii: "\n")] + bytes
        return comments.contains { text.contains(Array("\n-- \($0)".utf8)) }
    }
}

/// Collects the ends of the dumps in a snapshot, in one pass over the manifest.
///
/// Besides those of the set's servers, these are `.sql` files that were named or lie directly in a named folder. Deeper
/// ones are mostly source code, whose authors may have removed the last comment.
struct DumpEnds: Sendable {
    struct Dump: Sendable {
        let path: TreePath
        /// Quloud has run its program, so it is a dump whatever it starts with.
        let isOfServer: Bool
        /// It is small, and the owner has not named it, so it may be a schema that somebody has trimmed.
        let mayBeEdited: Bool
        let modifiedSeconds: Int64
        var first: Segment?
        /// Enough for `DumpFormat.endSize`.
        var last: [Segment] = []
    }

    private static let othersMax = 20
    private let roots: Set<TreePath>
    private let folder = TreePath(Array(DumpFormat.folder.utf8.dropFirst()))
    private var found: [Dump] = []
    private var isOpen = false

    init(of snapshot: Snapshot) { roots = Set(snapshot.roots) }

    mutating func note(_ record: ManifestRecord) {
        if record.path != nil { isOpen = false }
        if case .file(let path, let attributes, let size, _) = record, path.name.suffix(4).elementsEqual(".sql".utf8) {
            let isOfServer = folder?.contains(path) == true
            isOpen = isOfServer || roots.contains(path) || roots.contains(path.parent)
            if found.count > 1000 { found = dumps }
            if isOpen {
                let mayBeEdited = !isOfServer && !roots.contains(path) && size < 64 << 10
                found.append(
                    Dump(
                        path: path, isOfServer: isOfServer, mayBeEdited: mayBeEdited,
                        modifiedSeconds: attributes.modifiedSeconds))
            }
        }
        guard isOpen, var dump = found.popLast() else { return }
        dump.first = dump.first ?? record.segments.first
        dump.last = Array((dump.last + record.segments).suffix(2))
        found.append(dump)
    }

    /// All those of servers, and the newest of the others.
    var dumps: [Dump] {
        let others = found.filter { !$0.isOfServer }.sorted { $0.modifiedSeconds > $1.modifiedSeconds }
        return found.filter(\.isOfServer) + others.prefix(Self.othersMax)
    }
}
