import QuloudCrypto

/// What a catalog head points to.
///
/// A head has space for `chunksMax` references. Those of a longer snapshot list are stored in chunks of their own, the
/// list's index, and the head names these instead.
package struct HeadContent: Sendable, Equatable {
    /// The chunks of the snapshot list or of its index, in order.
    package let list: [ChunkRef]
    package let isIndexed: Bool
    /// The owner has other keys since: the last head under these ones names them.
    package var successor: HeadKey?
    /// The chunk of the `SavedFiles`, if there are any.
    package var files: ChunkRef?
    package static let chunksMax = 40
    /// References in one chunk of an index.
    package static let indexRefsMax = SealedChunk.plainSizeMax / WireWriter.refCount
    private static let (plainVersion, indexedVersion): (UInt8, UInt8) = (1, 2)
    /// Added to either version. Only a head with files has it, so that older releases can read every other.
    private static let withFiles: UInt8 = 2

    package init(list: [ChunkRef], isIndexed: Bool = false, successor: HeadKey? = nil) {
        self.list = list
        self.isIndexed = isIndexed
        self.successor = successor
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 8 + list.count * WireWriter.refCount)
        let listVersion = isIndexed ? Self.indexedVersion : Self.plainVersion
        writer.put(files == nil ? listVersion : listVersion + Self.withFiles)
        writer.put(list.count, as: UInt16.self, atMost: Self.chunksMax)
        for ref in list { writer.put(ref) }
        writer.put(successor ?? HeadKey(Bytes32()))
        if let files { writer.put(files) }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        let hasFiles = version > Self.indexedVersion
        let listVersion = hasFiles ? version - Self.withFiles : version
        guard [Self.plainVersion, Self.indexedVersion].contains(listVersion) else { throw .newerVersion(version) }
        let count = Int(try reader.integer(UInt16.self))
        guard count <= Self.chunksMax else { throw .outOfRange("chunks of the snapshot list") }
        var list: [ChunkRef] = []
        for _ in 0..<count { list.append(try reader.ref()) }
        let successor = try reader.id(HeadKey.self)
        if hasFiles { files = try reader.ref() }
        try reader.finish()
        self.list = list
        isIndexed = listVersion == Self.indexedVersion
        self.successor = successor == HeadKey(Bytes32()) ? nil : successor
    }
}
