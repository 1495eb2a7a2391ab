import QuloudCrypto
import QuloudZstd

/// The owner layer: compress, pad, seal. The result depends on the content, the owner's keys and the recipe alone, so the
/// owner can make it again from the unchanged source.
///
/// Layout: `QLSC`, version, suite, two zero bytes; then the XChaCha20-Poly1305 ciphertext of the payload with those eight
/// bytes as associated data; then a tag for each block of all that (`ProofKeys`). Payload: codec, size of the body (4
/// bytes), body, zeros up to the padded length.
package struct SealedChunk: Sendable {
    package let id: ChunkID
    package let epoch: EpochID
    package let bytes: [UInt8]
    package let contentKey: Bytes32
    package let plainSize: Int
    package let recipe: SealingRecipe

    package var ref: ChunkRef {
        ChunkRef(id: id, epoch: epoch, contentKey: contentKey, plainSize: plainSize, sealedSize: bytes.count)
    }

    static let header: [UInt8] = Array("QLSC".utf8) + [1, 1, 0, 0]
    static let payloadHeaderCount = 5
    /// The largest plaintext whose padded and sealed form keeps `Limits.sealedChunkSizeMax`.
    package static let plainSizeMax = 896 * 1024
    /// A plaintext of this size seals to a full size class: fixed-size cutting wastes nothing on padding.
    package static let plainSizeFixed = 512 * 1024 - payloadHeaderCount

    private static let fixedNonce = [UInt8](repeating: 0, count: AEAD.nonceCount)

    enum Codec: UInt8 { case stored = 0, zstd = 1 }

    /// The id of sealed bytes, by which everyone checks them.
    package static func id(of sealed: some ByteView) -> ChunkID { ChunkID(sealed.withRawBytes { SHA256.tree($0) }) }

    /// The plaintext of sealed bytes, after checking them against `ref`.
    package static func open(_ sealed: [UInt8], ref: ChunkRef) throws(SealError) -> [UInt8] {
        guard let chunk = IdentifiedChunk(sealed, id: ref.id) else { throw .wrongBytes }
        return Array(try open(chunk, ref: ref).bytes)
    }

    /// The same for bytes that were checked already.
    package static func open(_ chunk: IdentifiedChunk, ref: ChunkRef) throws(SealError) -> OpenedChunk {
        guard chunk.id == ref.id else { throw .wrongBytes }
        return try chunk.bytes.withRawBytes { (sealed) throws(SealError) in try open(checked: sealed, ref: ref) }
    }

    /// The same where they lie.
    package static func open(checked sealed: UnsafeRawBufferPointer, ref: ChunkRef) throws(SealError) -> OpenedChunk {
        guard let (sealed, _) = ChunkTags.split(sealed), sealed.count >= header.count + AEAD.tagCount,
            sealed.starts(with: header.prefix(4))
        else { throw .malformed }
        guard sealed[4] == header[4], sealed[5] == header[5] else { throw .newerFormat }
        let payload: [UInt8]
        do {
            payload = try AEAD.open(
                UnsafeRawBufferPointer(rebasing: sealed.dropFirst(header.count)),
                key: SecretBytes(copying: ref.contentKey), nonce: fixedNonce,
                associatedData: Array(sealed.prefix(header.count)))
        } catch { throw .wrongKey }
        return try unpack(payload, plainSize: ref.plainSize)
    }

    private static func unpack(_ payload: [UInt8], plainSize: Int) throws(SealError) -> OpenedChunk {
        do {
            var reader = WireReader(payload)
            guard let codec = Codec(rawValue: try reader.integer(UInt8.self)) else { throw SealError.newerFormat }
            let bodySize = Int(try reader.integer(UInt32.self))
            guard bodySize <= reader.remaining, plainSize <= plainSizeMax else { throw SealError.malformed }
            let body = reader.position..<reader.position + bodySize
            let opened: OpenedChunk
            switch codec {
            case .stored: opened = OpenedChunk(payload: payload, range: body)
            case .zstd:
                let plain = try payload.withUnsafeBytes { raw in
                    try Zstd.decompress(UnsafeRawBufferPointer(rebasing: raw[body]), sizeMax: plainSizeMax)
                }
                opened = OpenedChunk(payload: plain, range: 0..<plain.count)
            }
            guard opened.range.count == plainSize else { throw SealError.malformed }
            return opened
        } catch { throw error as? SealError ?? .malformed }
    }

    /// Puts a payload together and seals it.
    static func seal(
        body: UnsafeRawBufferPointer, recipe: SealingRecipe, identity: Bytes32, plainSize: Int, keys: VaultKeys,
        proofs: ProofKeys
    ) throws(CryptoError) -> SealedChunk {
        let codec: Codec = recipe == .stored ? .stored : .zstd
        let padded = Padding.padded(payloadHeaderCount + body.count)
        var payloadHeader = WireWriter(capacity: payloadHeaderCount)
        payloadHeader.put(codec.rawValue)
        payloadHeader.put(UInt32(body.count))
        let padding = [UInt8](repeating: 0, count: padded - payloadHeaderCount - body.count)

        var name = WireWriter(capacity: 48)
        name.put(codec.rawValue)
        name.put(UInt32(padded))
        name.put(UInt32(plainSize))
        name.put(identity)
        let contentKey = keys.contentKey(payload: name.bytes)

        var sealed: [UInt8] = []
        let size = header.count + padded + AEAD.tagCount
        sealed.reserveCapacity(size + 8 * ChunkTags.count(forBody: size))
        sealed.append(contentsOf: header)
        try AEAD.seal(
            parts: [payloadHeader.bytes, body, padding], appendingTo: &sealed, key: SecretBytes(copying: contentKey),
            nonce: fixedNonce, associatedData: header)
        let tags = sealed.withUnsafeBytes { proofs.tags(of: $0, contentKey: contentKey) }
        ChunkTags.append(tags, to: &sealed)
        return SealedChunk(
            id: id(of: sealed), epoch: keys.epoch, bytes: sealed, contentKey: contentKey, plainSize: plainSize,
            recipe: recipe)
    }
}

package enum SealError: Error, Sendable, Equatable {
    /// The bytes do not have the id they were asked for by.
    case wrongBytes
    case wrongKey
    case malformed
    case newerFormat
}

extension SealError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .wrongBytes: "the chunk does not match its id"
        case .wrongKey: "the chunk cannot be decrypted with this key"
        case .malformed: "the chunk is malformed"
        case .newerFormat: "the chunk needs a newer version of quloud"
        }
    }
}

/// Seals plaintext chunks. Holds a compression context: one for each task.
package struct ChunkSealer {
    private let keys: VaultKeys
    private let proofs: ProofKeys
    private let compressor: Compressor
    /// Used for what is new.
    private let level: Int

    /// - Parameters:
    ///   - proofs: of the same epoch.
    ///   - compressionLevel: zstd's level, 1...19; 0 stores as it is.
    package init(keys: VaultKeys, proofs: ProofKeys, compressionLevel: Int) throws {
        (self.keys, self.proofs) = (keys, proofs)
        level = compressionLevel
        compressor = try Compressor(level: Int32(clamping: compressionLevel))
    }

    /// - Parameters:
    ///   - fingerprint: that of `plaintext`.
    ///   - recipe: how it was sealed before; chosen for what is new.
    package func seal(
        _ plaintext: some ByteView, fingerprint: Fingerprint, by recipe: SealingRecipe? = nil
    ) throws -> SealedChunk {
        try plaintext.withRawBytes { plain in
            if case .zstd(let level, let library) = recipe {
                return try compressed(try compress(plain, level), plain, .zstd(level: level, library: library))
            }
            if recipe == nil, level > 0, Compressibility.mayShrink(plain) {
                let body = try compress(plain, level)
                if body.count < plain.count {
                    return try compressed(body, plain, .zstd(level: level, library: Zstd.version))
                }
            }
            return try SealedChunk.seal(
                body: plain, recipe: .stored, identity: fingerprint.value, plainSize: plain.count, keys: keys,
                proofs: proofs)
        }
    }

    private func compress(_ plain: UnsafeRawBufferPointer, _ level: Int) throws(ZstdError) -> [UInt8] {
        try compressor.compress(plain, level: Int32(clamping: level))
    }

    private func compressed(
        _ body: [UInt8], _ plain: UnsafeRawBufferPointer, _ recipe: SealingRecipe
    ) throws -> SealedChunk {
        try body.withUnsafeBytes { raw in
            try SealedChunk.seal(
                body: raw, recipe: recipe, identity: SHA256.tree(raw), plainSize: plain.count, keys: keys,
                proofs: proofs)
        }
    }
}
