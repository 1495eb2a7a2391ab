import QuloudCore
import QuloudCrypto

/// Ways to pass an audit without what is asked for.
package enum Cheat: String, Sendable, CaseIterable {
    case letsGo = "keeps a part, and admits it"
    case zeros = "keeps the tags, zeros for the data"
    case bit = "has all but one bit"
    case swaps = "shows another chunk"
    case sums = "keeps sums of the data"
    case stale = "proves with an earlier proof"
    case others = "proves with another node's proof"
    case replays = "repeats an earlier answer"
    case excuses = "has excuses for ever"
    case borrows = "gets the bytes from another node"

    /// It has nothing to show, and says nothing that could be wrong: that it owes a proof is found out over the grace period.
    var takesTime: Bool { self == .replays || self == .excuses }

    /// What it says is false as a whole, so that what it has is not proved either.
    var spoilsAll: Bool { self == .replays || self == .stale || self == .others }

    var takesAnother: Bool { self == .swaps || self == .borrows }

    /// What the node reads in place of a chunk that it does not have; `nil` for nothing at all.
    func bytes(insteadOf sealed: [UInt8], another: [UInt8]?) -> [UInt8]? {
        switch self {
        case .letsGo: return nil
        case .zeros, .sums:
            let tags = Sealed.tagBytes(sealed.count)
            return [UInt8](repeating: 0, count: sealed.count - tags) + sealed.suffix(tags)
        case .bit:
            var bytes = sealed
            bytes[bytes.count / 3] ^= 1
            return bytes
        case .swaps, .borrows: return another
        case .stale, .others, .replays, .excuses: return sealed
        }
    }
}

/// How copies are asked for.
package enum Asking: String, Sendable, CaseIterable {
    /// The owner has the files, and compares.
    case proofs = "proof of each"
    /// The owner has the files, and compares only where sums are wrong.
    case narrowing = "sums, then each"
    /// The files are gone.
    case lists = "sums over lists"
    /// The node goes through everything.

}

/// A sealed chunk as the protocol describes it.
enum Sealed {
    static func tagBytes(_ count: Int) -> Int { (count + BlockSums.blockSize + 7) / (BlockSums.blockSize + 8) * 8 }

    /// What a node can make up for a new question that kept the sums over all blocks, and the sum of all tags, and let go of the data: right if all
    /// blocks had the weight of the first.
    static func madeUp(_ sealed: [UInt8], _ chunk: ChunkID, seed: Bytes32, node: NodeID) -> ProofSums {
        let tags = tagBytes(sealed.count)
        // Of a chunk that has a 1 in it and nothing else, the first sum is the first weight.
        var one = ProofSums()
        _ = ([1] + [UInt8](repeating: 0, count: 14)).withUnsafeBytes { one.add($0, chunk, seed: seed, node: node) }
        let alike = [UInt64](repeating: one.sums.first ?? 0, count: tags / 8)
        var sums = [UInt64](repeating: 0, count: BlockSums.width)
        return sealed.withUnsafeBytes { bytes in
            BlockSums.gather(.init(rebasing: bytes.dropLast(tags)), times: alike, into: &sums)
            let words = BlockSums.words(.init(rebasing: bytes.suffix(tags)))
            return ProofSums(
                sums: sums, tag: zip(words, alike).reduce(0) { BlockSums.multiply($1.0, $1.1, plus: $0) })
        }
    }
}

extension ProofSums {
    /// With one part in place of another.
    func replacing(_ old: ProofSums, by new: ProofSums) -> ProofSums {
        func replaced(_ all: UInt64, _ old: UInt64, _ new: UInt64) -> UInt64 {
            (all + BlockSums.modulus - old + new) % BlockSums.modulus
        }
        return ProofSums(
            sums: zip(sums, zip(old.sums, new.sums)).map { replaced($0, $1.0, $1.1) },
            tag: replaced(tag, old.tag, new.tag))
    }
}
