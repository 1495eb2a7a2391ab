import QuloudCore
import QuloudCrypto

/// Which head a holder takes in the place of the one that it keeps: pure.
enum HeadRule {
    /// Only one that extends it: with a higher number, and behind it by its own word or by what its owner names. A copy of an
    /// old catalog does not know the heads that it would replace, so it cannot name them.
    static func takes(
        _ head: CatalogHead, replacing named: Bytes32, kept: (head: CatalogHead, hash: Bytes32)?
    ) -> Bool {
        guard let kept else { return true }
        guard head.sequence > kept.head.sequence else { return false }
        return head.previous == kept.hash || named == kept.hash
    }
}
