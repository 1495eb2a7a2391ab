import QuloudCore

/// A stretch of a folder's entries with the content of its files, in manifest order. One page holds many small files or
/// a piece of a large one, so that reading a folder does not take a request per file.
package struct ContentsPage: Sendable {
    package enum Item: Sendable {
        case entry(EntryStatus)
        /// Content of the last entry. A hard link has content only if its first name lies outside the folder.
        case data(offset: Int64, ArraySlice<UInt8>)
    }

    /// Where a page begins.
    package struct Position: Sendable, Equatable {
        /// The last entry of the previous page.
        package var path: TreePath
        /// Where that entry's content goes on; nil to begin with the next entry.
        package var offset: Int64?

        package init(path: TreePath, offset: Int64?) { (self.path, self.offset) = (path, offset) }
    }

    /// The file or folder that is being read.
    package let top: TreePath
    package var items: [Item] = []
    /// Nil on the last page.
    package var next: Position?
}

// MARK: - Between the node and its commands

extension ContentsPage {
    package var encoded: [UInt8] {
        let size = items.reduce(0) { size, item in
            if case .data(_, let bytes) = item { size + bytes.count + 16 } else { size + 256 }
        }
        var writer = WireWriter(capacity: size + 256)
        writer.put(long: top.bytes)
        writer.put(long: next?.path.bytes ?? [])
        writer.put(next?.offset ?? -1)
        for item in items {
            switch item {
            case .entry(let status):
                writer.put(UInt8(1))
                status.write(to: &writer)
            case .data(let offset, let bytes):
                writer.put(UInt8(2))
                writer.put(offset)
                writer.put(long: bytes)
            }
        }
        return writer.take()
    }

    package init(encoded bytes: [UInt8]) throws {
        var reader = WireReader(bytes)
        guard let top = TreePath(try reader.long(limit: Limits.pathSizeMax)),
            let last = TreePath(try reader.long(limit: Limits.pathSizeMax))
        else { throw ManifestError.damaged }
        self.init(top: top)
        let resume = try reader.integer(Int64.self)
        if last != .base { next = Position(path: last, offset: resume < 0 ? nil : resume) }
        while reader.remaining > 0 {
            guard try reader.integer(UInt8.self) == 2 else {
                items.append(.entry(try EntryStatus(from: &reader)))
                continue
            }
            let (offset, count) = (try reader.integer(Int64.self), Int(try reader.integer(UInt32.self)))
            guard count <= reader.remaining else { throw WireError.truncated }
            items.append(.data(offset: offset, bytes[reader.position..<reader.position + count]))
            reader = WireReader(bytes, from: reader.position + count)
        }
    }
}
