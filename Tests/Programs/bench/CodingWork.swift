import QuloudCore
import QuloudCrypto
import QuloudErasure
import QuloudSystem

/// How fast one core proves that it has chunks, checks such proofs, and makes pieces: bytes of sealed chunks in a second.
struct CodingWork {
    private static let (count, size, rounds) = (64, 720_000, 9)

    func run() throws -> JSONValue {
        let secret = SecretBytes(random: 32)
        let proofs = Ownership(secret: secret, factors: secret).proofs
        let seed = SHA256.hash([1])
        let node = NodeID(seed)
        let contentKey = SHA256.hash([2])
        var chunks: [[UInt8]] = []
        for _ in 0..<Self.count {
            var sealed = RandomSource.bytes(Self.size)
            for tag in sealed.withUnsafeBytes({ proofs.tags(of: $0, contentKey: contentKey) }) {
                withUnsafeBytes(of: tag.bigEndian) { sealed.append(contentsOf: $0) }
            }
            chunks.append(sealed)
        }
        let counts = PieceCounts(needed: 4, total: 8)
        let cutter = counts.map { PieceCutter($0, contentKey: contentKey, size: chunks[0].count) }
        let part = ProofSums.Part(id: ChunkID(seed), mask: secret, sealedSize: chunks[0].count)
        return .object([
            rate("add up for a proof") { number in
                var sums = ProofSums()
                _ = chunks[number].withUnsafeBytes { sums.add($0, ChunkID(seed), seed: seed, node: node) }
            },
            rate("hash in one part") { _ = SHA256.hash(chunks[$0]) },
            rate("hash in sixteen parts") { _ = SHA256.tree(chunks[$0]) },
            rate("tag") { number in _ = chunks[number].withUnsafeBytes { proofs.tags(of: $0, contentKey: contentKey) }
            },
            rate("check") { _ in _ = part.masks(plus: 0, seed: seed, node: node) },
            coding("encode 4 of 8", lost: [4, 5, 6, 7], from: [0, 1, 2, 3]),
            coding("decode 4 of 8, the data lost", lost: [0, 1, 2, 3], from: [4, 5, 6, 7]),
            rate("cut into 4 of 8, with masks, tags and ids") { number in
                _ = cutter?.cut(chunks[number], into: Array(0..<8), proofs: proofs)
            },

        ])
    }

    /// The median of some rounds over all chunks, in GB/s.
    private func rate(_ work: String, _ body: (Int) -> Void) -> JSONValue.Field {
        let clock = ContinuousClock()
        let times = (0..<Self.rounds).map { _ in
            clock.measure { for number in 0..<Self.count { body(number) } } / .seconds(1)
        }
        let bytes = Double(Self.count * Self.size)
        return .init(work, .number(bytes / times.sorted()[Self.rounds / 2] / 1e9))
    }

    private func coding(_ work: String, lost: [Int], from known: [Int]) -> JSONValue.Field {
        let code = ErasureCode(needed: 4, total: 8)
        let length = Self.size / 4
        var (data, made) = (RandomSource.bytes(Self.size), [UInt8](repeating: 0, count: Self.size))
        return data.withUnsafeMutableBytes { data in
            made.withUnsafeMutableBytes { made in
                func part(_ all: UnsafeMutableRawBufferPointer, _ place: Int) -> UnsafeMutableRawBufferPointer {
                    UnsafeMutableRawBufferPointer(rebasing: all[place * length..<(place + 1) * length])
                }
                let from = known.enumerated().map { ($1, UnsafeRawBufferPointer(part(data, $0))) }
                let into = lost.enumerated().map { ($1, part(made, $0)) }
                return rate(work) { _ in code.fill(into, from: from) }
            }
        }
    }
}
