import QuloudCore
import QuloudCrypto
import Synchronization

/// What the oracle says to heads that owners sign and holders keep.
extension Oracle {
    func signs(_ head: HeadRecord, after history: [HeadMark]) {
        state.withLock { $0.histories[head.mark.hash] = Set(history) }
    }

    /// 9: only what the new head's owner knew of is replaced.
    func willKeepHead(_ record: [UInt8], replacing old: [UInt8]?, at node: NodeID) {
        guard let old, old != record, let mark = Self.mark(old), let head = Self.mark(record) else { return }
        let isKnown = state.withLock { $0.histories[head.hash]?.contains(mark) ?? true }
        if !isKnown {
            violate(
                .historyKept,
                "\(node.short) replaces head \(mark.sequence) by head \(head.sequence), whose owner did not know it")
        }
    }

    private static func mark(_ record: [UInt8]) -> HeadMark? {
        (try? CatalogHead.verified(record)).map { HeadMark(sequence: $0.sequence, hash: SHA256.hash(record)) }
    }
}
