import QuloudCore
import QuloudCrypto

extension OwnerKeys {
    /// What a head leads to.
    func content(of head: CatalogHead) throws -> HeadContent { try HeadContent(encoded: openHead(head.sealedContent)) }

    /// The same, after a check of the head's signature.
    package func content(of record: HeadRecord) throws -> HeadContent {
        try content(of: CatalogHead.verified(record.bytes))
    }
}
