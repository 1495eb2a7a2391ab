import QuloudCrypto
import QuloudErasure

/// A piece of a sealed chunk, as one node gets it.
package struct ChunkPiece: Sendable {
    package let id: ChunkID
    package let number: Int
    /// Of its mask, and for its tags.
    package let key: Bytes32
    package let bytes: [UInt8]
}

/// Cuts a sealed chunk into pieces, and joins them again.
///
/// The first pieces are parts of it, one after another, zeros behind the last; the others are what `ErasureCode` makes of them. Each lies under
/// a mask of its own, so that no nodes, however many, can work out what another one should have; then come tags, as in a sealed chunk.
package struct PieceCutter: Sendable {
    package let counts: PieceCounts
    /// Bytes of the sealed chunk.
    private let size: Int
    private let contentKey: SecretBytes

    /// - Parameter size: bytes of the sealed chunk.
    package init(_ counts: PieceCounts, contentKey: Bytes32, size: Int) {
        (self.counts, self.size) = (counts, size)
        self.contentKey = SecretBytes(copying: contentKey)
    }

    /// nil for a chunk that does not lie in pieces.
    package init?(_ chunk: CatalogChunk) {
        guard let counts = chunk.pieces, chunk.sealedSize > 0 else { return nil }
        self.init(counts, contentKey: chunk.contentKey, size: chunk.sealedSize)
    }

    /// Bytes of a piece without its tags.
    package var length: Int { (size + counts.needed - 1) / counts.needed }
    /// Bytes of a piece.
    package var pieceSize: Int { length + 8 * ChunkTags.count(forBody: length) }

    private var code: ErasureCode { ErasureCode(needed: counts.needed, total: counts.total) }

    package func key(of number: Int) -> Bytes32 {
        let context = [counts.needed, counts.total, number].map { UInt8(clamping: $0) }
        return KDF.derive(from: contentKey, purpose: "piece", context: context).withUnsafeBytes { raw in
            Bytes32 { $0.copyMemory(from: raw) }
        }
    }

    /// By which a holder knows that it has another piece of the same chunk.
    package var group: [UInt8] {
        KDF.derive(from: contentKey, purpose: "piece-group", count: StoreRequest.groupCount)
            .withUnsafeBytes { Array($0) }
    }

    /// - Parameter proofs: of the chunk's epoch.
    package func cut(_ sealed: [UInt8], into numbers: [Int], proofs: ProofKeys) -> [ChunkPiece] {
        precondition(sealed.count == size)
        let (length, needed) = (length, counts.needed)
        let parity = numbers.filter { $0 >= needed }
        var made = [UInt8](repeating: 0, count: parity.count * length)
        let whole = [UInt8](unsafeUninitializedCapacity: length * needed) { buffer, count in
            count = length * needed
            buffer[buffer.initialize(fromContentsOf: sealed)..<count].initialize(repeating: 0)
        }
        return whole.withUnsafeBytes { whole in
            made.withUnsafeMutableBytes { made in
                code.fill(
                    parity.enumerated().map { ($1, made.part($0, of: length)) },
                    from: (0..<needed).map { ($0, whole.part($0, of: length)) })
                return numbers.map { number in
                    let place = parity.firstIndex(of: number)
                    let bytes =
                        place.map { UnsafeRawBufferPointer(made.part($0, of: length)) }
                        ?? whole.part(number, of: length)
                    return piece(number, bytes, proofs)
                }
            }
        }
    }

    private func piece(_ number: Int, _ bytes: UnsafeRawBufferPointer, _ proofs: ProofKeys) -> ChunkPiece {
        let key = key(of: number)
        var piece = [UInt8](unsafeUninitializedCapacity: pieceSize) { buffer, count in
            ChaCha20.mask(bytes, into: UnsafeMutableRawBufferPointer(buffer), key: SecretBytes(copying: key))
            count = bytes.count
        }
        ChunkTags.append(piece.withUnsafeBytes { proofs.tags(of: $0, contentKey: key) }, to: &piece)
        return ChunkPiece(id: SealedChunk.id(of: piece), number: number, key: key, bytes: piece)
    }

    /// The sealed chunk out of any `needed` of its pieces; `nil` when there are fewer, or some are not of it.
    /// - Parameter pieces: by their numbers, checked against their ids.
    package func join(_ pieces: [Int: [UInt8]]) -> [UInt8]? {
        let (length, needed, pieceSize) = (length, counts.needed, pieceSize)
        let chosen = pieces.sorted { $0.key < $1.key }.prefix(needed)
        guard chosen.count == needed, chosen.allSatisfy({ $0.value.count == pieceSize }),
            chosen.allSatisfy({ (0..<counts.total).contains($0.key) })
        else { return nil }
        let parity = chosen.filter { $0.key >= needed }
        let lost = (0..<needed).filter { number in !chosen.contains { $0.key == number } }
        var shown = [UInt8](repeating: 0, count: parity.count * length)
        var sealed = [UInt8](unsafeUninitializedCapacity: length * needed) { buffer, count in
            let whole = UnsafeMutableRawBufferPointer(buffer)
            count = length * needed
            shown.withUnsafeMutableBytes { shown in
                var known: [ErasureCode.Known] = []
                for (number, piece) in chosen {
                    let place = parity.firstIndex { $0.key == number }
                    let target = place.map { shown.part($0, of: length) } ?? whole.part(number, of: length)
                    piece.withUnsafeBytes {
                        ChaCha20.mask(
                            UnsafeRawBufferPointer(rebasing: $0.prefix(length)), into: target,
                            key: SecretBytes(copying: key(of: number)))
                    }
                    known.append((number, UnsafeRawBufferPointer(target)))
                }
                code.fill(lost.map { ($0, whole.part($0, of: length)) }, from: known)
            }
        }
        sealed.removeLast(sealed.count - size)
        return sealed
    }
}

extension UnsafeRawBufferPointer {
    fileprivate func part(_ number: Int, of length: Int) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: self[number * length..<(number + 1) * length])
    }
}

extension UnsafeMutableRawBufferPointer {
    fileprivate func part(_ number: Int, of length: Int) -> UnsafeMutableRawBufferPointer {
        UnsafeMutableRawBufferPointer(rebasing: self[number * length..<(number + 1) * length])
    }
}
