import QuloudCore
import QuloudCrypto

/// The keys by which inputs are signed and sealed again, so that what lies behind a check is reached too.
enum ForeignKeys {
    struct All: Sendable {
        let owner: OwnerKeys
        let node: NodeKeys
        let mailbox: SealedBox.KeyPair
        let claim: ClaimKeys
        let retrieval: ClaimKeys
        var addressee: Addressee {
            Addressee(
                retrievalKey: retrieval.publicPoint, ownershipKey: claim.publicPoint,
                mailbox: MailboxID(mailbox.publicKey))
        }
    }

    static func all() throws -> All { try made.get() }

    private static let made = Result {
        let owner = try OwnerKeys(root: SecretBytes(copying: [UInt8](0..<32)))
        return All(
            owner: owner, node: try NodeKeys(secret: SecretBytes(copying: [UInt8](32..<64))),
            mailbox: try owner.mailbox(number: 9), claim: try owner.ownership.keys(of: chunk),
            retrieval: try owner.own.retrievalKeys(of: chunk))
    }

    static let chunk = ChunkID(SHA256.hash(Array("a chunk".utf8)))
    static let otherChunk = ChunkID(SHA256.hash(Array("another chunk".utf8)))
    static let now = Timestamp(seconds: 1_800_000_000)
    static let trashed = Standing(leaseUntil: now, trashedUntil: now.advanced(by: .seconds(7 * 86_400)))
    static let requestHash = SHA256.hash([1])
    static let address = ReturnAddress("_INBOX.fixed.1")

    static func context(for node: NodeID?) -> RequestContext {
        RequestContext(
            node: node, returnAddress: address, nonce: [UInt8](repeating: 7, count: RequestContext.nonceCount),
            issued: now, expires: now.advanced(by: .seconds(300)))
    }

    static func headPut(_ keys: All, _ context: RequestContext, _ chunks: [ChunkID]) -> HeadPut {
        HeadPut.signed(head(keys), replacing: requestHash, context: context, chunks: chunks, by: keys.owner.head)
    }

    static func head(_ keys: All) -> [UInt8] {
        CatalogHead(
            key: keys.owner.headKey, sequence: 12, previous: SHA256.hash([2]), issued: now,
            sealedContent: [UInt8](repeating: 4, count: 60)
        ).signed(by: keys.owner.head)
    }
}

/// Randomness that is always the same: what is signed twice is the same twice.
struct NoEntropy: Entropy {
    func bytes(_ count: Int) -> [UInt8] { [UInt8](repeating: 0x5A, count: count) }
}

extension Array where Element == UInt8 {
    /// These bytes with `part` at `offset`; nil when they are too short for it.
    func putting(_ part: some Collection<UInt8>, at offset: Int) -> [UInt8]? {
        guard count >= offset + part.count else { return nil }
        return prefix(offset) + Array(part) + dropFirst(offset + part.count)
    }
}
