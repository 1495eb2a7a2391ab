import QuloudCrypto

/// An inner node of a large manifest: some of its parts, or of the nodes above them. With these, a change to one file
/// uploads one part and the few nodes that lead to it.
package struct ManifestNode: Sendable, Equatable {
    private static let magic: [UInt8] = Array("QLMN".utf8) + [1]
    /// A root names up to so many parts itself.
    package static let flatMax = 128
    private static let usualChildren: UInt8 = 96
    private static let childrenMax = 512

    package let children: [[ChunkRef]]

    package init(_ children: [[ChunkRef]]) { self.children = children }

    /// The next level. A node ends after a child whose id says so, which keeps the others as they were when one is added.
    package static func nodes(over parts: [[ChunkRef]]) -> [ManifestNode] {
        var nodes: [ManifestNode] = []
        var children: [[ChunkRef]] = []
        var chunks = 0
        for part in parts {
            children.append(part)
            chunks += part.count
            let drawn = part.first?.id.value.withUnsafeBytes { $0.loadUnaligned(as: UInt32.self).bigEndian } ?? 0
            guard chunks >= childrenMax || children.count >= 16 && drawn % UInt32(usualChildren - 16) == 0 else {
                continue
            }
            nodes.append(ManifestNode(children))
            (children, chunks) = ([], 0)
        }
        return children.isEmpty ? nodes : nodes + [ManifestNode(children)]
    }

    package var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(raw: Self.magic)
        write(to: &writer)
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        guard try reader.raw(Self.magic.count) == Self.magic else { throw .unknownFormat }
        try self.init(from: &reader)
        try reader.finish()
    }

    func write(to writer: inout WireWriter) {
        writer.put(children.count, as: UInt32.self)
        for part in children {
            writer.put(part.count, as: UInt8.self)
            for ref in part { writer.put(ref) }
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        let count = Int(try reader.integer(UInt32.self))
        guard count <= reader.remaining / (WireWriter.refCount + 1) else { throw .truncated }
        var parts: [[ChunkRef]] = []
        for _ in 0..<count {
            let chunks = Int(try reader.integer(UInt8.self))
            guard (1...ManifestRoot.partMax).contains(chunks) else { throw .outOfRange("chunks of a manifest's part") }
            var part: [ChunkRef] = []
            for _ in 0..<chunks { part.append(try reader.ref()) }
            parts.append(part)
        }
        children = parts
    }
}
