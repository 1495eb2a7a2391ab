import QuloudCrypto

/// The list of a pack's blobs, from which a lost index is rebuilt without reading them. Each append ends with a new one.
///
/// Layout: zeros, the sealed entries, their length (4 bytes), `QLPT`, version, three zero bytes; a whole number of blocks.
package struct PackTable: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package let chunk: ChunkID
        package let offset: Int64
        /// Bytes of the sealed chunk.
        package let size: Int
        /// As `RowTerms` seals them.
        package let sealedTerms: [UInt8]
        package let groupTag: [UInt8]?
        package let storedAt: Timestamp

        package init(
            chunk: ChunkID, offset: Int64, size: Int, sealedTerms: [UInt8], groupTag: [UInt8]?, storedAt: Timestamp
        ) {
            (self.chunk, self.offset, self.size) = (chunk, offset, size)
            (self.sealedTerms, self.groupTag, self.storedAt) = (sealedTerms, groupTag, storedAt)
        }
    }

    package static let sizeMax = 1 << 20
    private static let mark: [UInt8] = Array("QLPT".utf8) + [1, 0, 0, 0]
    private static let footerCount = 4 + mark.count

    package let entries: [Entry]

    package init(_ holdings: [Holding]) {
        entries = holdings.map {
            Entry(
                chunk: $0.chunk, offset: $0.place.offset, size: $0.size, sealedTerms: $0.sealedTerms,
                groupTag: $0.groupTag, storedAt: $0.storedAt)
        }
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 4 + entries.count * 224)
        writer.put(entries.count, as: UInt32.self)
        for entry in entries {
            writer.put(entry.chunk)
            writer.put(Int(entry.offset) / BlobPlace.alignment, as: UInt32.self)
            writer.put(entry.size, as: UInt32.self)
            writer.put(short: entry.sealedTerms)
            writer.put(short: entry.groupTag ?? [])
            writer.put(entry.storedAt)
        }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        var entries: [Entry] = []
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let chunk = try reader.id(ChunkID.self)
            let offset = Int64(try reader.integer(UInt32.self)) * Int64(BlobPlace.alignment)
            let size = Int(try reader.integer(UInt32.self))
            guard size <= Limits.sealedChunkSizeMax else { throw .outOfRange("size of a chunk") }
            let terms = try reader.short()
            let group = try reader.short()
            entries.append(
                Entry(
                    chunk: chunk, offset: offset, size: size, sealedTerms: terms,
                    groupTag: group.isEmpty ? nil : group, storedAt: try reader.timestamp()))
        }
        try reader.finish()
        self.entries = entries
    }

    /// What is appended to the pack.
    package func sealed(for pack: PackID, by keys: NodeKeys) throws(CryptoError) -> [UInt8] {
        let body = try keys.seal(encoded, associatedData: Self.context(pack))
        let used = body.count + Self.footerCount
        var writer = WireWriter(capacity: BlobPlace.aligned(used))
        writer.put(raw: [UInt8](repeating: 0, count: BlobPlace.aligned(used) - used))
        writer.put(raw: body)
        writer.put(body.count, as: UInt32.self)
        writer.put(raw: Self.mark)
        return writer.bytes
    }

    /// The size of the table that ends where `tail` does; nil if none ends there.
    package static func size(endingWith tail: [UInt8]) -> Int? {
        bodyCount(tail).map { BlobPlace.aligned($0 + footerCount) }
    }

    /// Nil unless `tail` ends with an intact table of this pack.
    package init?(endingWith tail: [UInt8], of pack: PackID, by keys: NodeKeys) {
        guard let count = Self.bodyCount(tail), count <= tail.count - Self.footerCount,
            let opened = try? keys.open(
                tail.dropLast(Self.footerCount).suffix(count), associatedData: Self.context(pack))
        else { return nil }
        try? self.init(encoded: opened)
    }

    private static func bodyCount(_ tail: [UInt8]) -> Int? {
        guard tail.count >= footerCount, tail.suffix(mark.count).elementsEqual(mark) else { return nil }
        var reader = WireReader(tail, from: tail.count - footerCount)
        guard let count = try? reader.integer(UInt32.self), count <= sizeMax - footerCount else { return nil }
        return Int(count)
    }

    private static func context(_ pack: PackID) -> [UInt8] { Array("quloud/v1/pack_table".utf8) + pack.value.bytes }
}
