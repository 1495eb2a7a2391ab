import QuloudCrypto
import QuloudErasure

/// What turns the other pieces of a chunk into this one. It opens nothing but the piece's mask, which covers ciphertext.
package struct PieceRecipe: Sendable, Equatable {
    /// The same for all pieces of a chunk; as in `StoreRequest`.
    package let group: [UInt8]
    package let counts: PieceCounts
    package let number: Int
    let key: Bytes32
    /// The end of the piece, which only the owner can compute.
    package let tags: [UInt8]

    package init(of cutter: PieceCutter, number: Int, tags: [UInt8]) {
        (group, counts, self.number, key, self.tags) = (
            cutter.group, cutter.counts, number, cutter.key(of: number), tags
        )
    }

    /// The bytes of `wanted` pieces, in their order. Nil unless enough of the `known` ones fit together.
    package static func rebuild(_ wanted: [PieceRecipe], from known: [(recipe: PieceRecipe, bytes: [UInt8])])
        -> [[UInt8]]?
    {
        guard let (first, sample) = known.first else { return nil }
        let known = known.prefix(first.counts.needed)
        let all = wanted + known.map(\.recipe)
        let length = sample.count - first.tags.count
        guard known.count == first.counts.needed, length > 0, Set(all.map(\.number)).count == all.count,
            all.allSatisfy({ $0.counts == first.counts }), known.allSatisfy({ $0.bytes.count == sample.count })
        else { return nil }

        let memory = UnsafeMutableRawBufferPointer.allocate(byteCount: all.count * length, alignment: 64)
        defer { memory.deallocate() }
        let parts = all.indices.map { UnsafeMutableRawBufferPointer(rebasing: memory[($0 * length)...].prefix(length)) }
        var plain: [ErasureCode.Known] = []
        for ((recipe, bytes), part) in zip(known, parts.dropFirst(wanted.count)) {
            bytes.prefix(length).withUnsafeBytes { recipe.mask($0, into: part) }
            plain.append((recipe.number, UnsafeRawBufferPointer(part)))
        }
        ErasureCode(needed: first.counts.needed, total: first.counts.total).fill(
            zip(wanted, parts).map { ($0.number, $1) }, from: plain)
        return zip(wanted, parts).map { recipe, part in
            var body = [UInt8](repeating: 0, count: length)
            body.withUnsafeMutableBytes { recipe.mask(UnsafeRawBufferPointer(part), into: $0) }
            return body + recipe.tags
        }
    }

    /// Masking twice gives the original.
    private func mask(_ bytes: UnsafeRawBufferPointer, into target: UnsafeMutableRawBufferPointer) {
        ChaCha20.mask(bytes, into: target, key: SecretBytes(copying: key))
    }

    func write(to writer: inout WireWriter) {
        writer.put(raw: group)
        for count in [counts.needed, counts.total, number] { writer.put(count, as: UInt8.self) }
        writer.put(key)
        writer.put(raw: tags)
    }

    /// - Parameter size: of the piece.
    init(from reader: inout WireReader, size: Int) throws {
        group = try reader.raw(StoreRequest.groupCount)
        let numbers = try reader.raw(3).map(Int.init)
        guard let counts = PieceCounts(needed: numbers[0], total: numbers[1]), numbers[2] < counts.total else {
            throw MessageError.malformed
        }
        (self.counts, number) = (counts, numbers[2])
        key = try reader.bytes32()
        tags = try reader.raw(Self.tagBytes(ofPiece: size))
    }

    package static func tagBytes(ofPiece size: Int) -> Int { 8 * ChunkTags.count(forSealed: size) }
}
