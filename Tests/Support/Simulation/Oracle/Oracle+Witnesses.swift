import QuloudCore
import QuloudCrypto
import Synchronization

/// What the oracle says to witnesses, and to what owners find out by them.
extension Oracle {
    /// A witness, under one of its keys, and whose log it is.
    struct Testimony: Hashable {
        let node: NodeID
        let name: Bytes32
        let owner: HeadKey
    }

    /// 11: under one key a witness never signs less than it did, nor another log of the same size.
    func witnesses(_ note: [UInt8], of owner: HeadKey, as name: Bytes32, at node: NodeID) {
        guard let parsed = try? SignedNote(parsing: note), let checkpoint = try? Checkpoint(text: parsed.text) else {
            return violate(.oneHistory, "\(node.short) witnessed what is no checkpoint")
        }
        let place = Testimony(node: node, name: name, owner: owner)
        let before = state.withLock { $0.testimonies.updateValue(checkpoint, forKey: place) }
        guard let before, checkpoint != before, checkpoint.size <= before.size else { return }
        violate(
            .oneHistory, "\(node.short) witnessed \(before.size) entries, and then \(checkpoint.size) of another log")
    }

    /// 11: a fork is found only where there may be one.
    func finds(_ evidence: ForkEvidence) {
        guard state.withLock(\.mayHaveForked) else {
            return violate(.oneHistory, "\(evidence.witness.short) shows a fork where one owner worked alone")
        }
        tally.state("fork found by a witness")
    }

    /// Two owners used the same key, or one began anew from what others had kept.
    func mayHaveForked() { state.withLock { $0.mayHaveForked = true } }
}
