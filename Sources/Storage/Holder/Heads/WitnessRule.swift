import QuloudCore
import QuloudCrypto

/// What a witness does with a checkpoint that an owner shows: pure.
enum WitnessRule {
    enum Step: Equatable {
        /// It is the one that was seen last.
        case known
        /// It extends all that was seen: it is kept, and signed after that.
        case extends
        /// It was not shown to. The owner learns what was seen last, and begins its proof there if it can.
        case refused
    }

    /// - Parameters:
    ///   - size: where the proof begins.
    ///   - seen: the last checkpoint that was taken; the first one is, whatever its size.
    static func step(for checkpoint: Checkpoint, from size: UInt64, proof: [Bytes32], seen: Checkpoint?) -> Step {
        guard let seen else { return .extends }
        if checkpoint == seen { return .known }
        guard size == seen.size, checkpoint.size > seen.size else { return .refused }
        let extends = MerkleProof.extends(
            size: checkpoint.size, root: checkpoint.root, from: seen.size, root: seen.root, proof: proof)
        return extends ? .extends : .refused
    }
}
