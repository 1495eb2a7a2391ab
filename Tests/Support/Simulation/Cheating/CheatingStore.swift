import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// The disk of a node that lets go of some chunks, and shows its own program something else. It has the key under which blobs lie, so what it shows
/// looks right there.
final class CheatingStore: WrappedStore {
    struct Plan: Sendable {
        let cheat: Cheat
        let chunks: Set<ChunkID>
        /// What it shows of another chunk, or has of an accomplice.
        let another: @Sendable (ChunkID) async -> [UInt8]?
    }

    let inner = InMemoryBlobStore()
    private let keys: NodeKeys
    private let plan = Mutex<Plan?>(nil)

    init(_ keys: NodeKeys) { self.keys = keys }

    func follow(_ plan: Plan?) { self.plan.withLock { $0 = plan } }

    /// What it really got, for those who know that it cheats.
    func sealed(_ name: HoldingKey) async throws -> (chunk: ChunkID, bytes: [UInt8], terms: HoldingTerms)? {
        guard let blob = try await inner.read(name) else { return nil }
        let header = try StoredBlob.header(of: blob)
        let terms = try HoldingTerms.open(header.sealedTerms[...], by: keys, key: name)
        let bytes = try StoredBlob.unwrap(blob, expecting: header.chunk, ownershipKey: terms.ownershipKey, keys: keys)
        return (header.chunk, bytes, terms)
    }

    var wrapped: any BlobStore { inner }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        let blob = try await inner.read(count, at: place)
        guard let plan = plan.withLock({ $0 }), let name = blob.flatMap({ try? StoredBlob.header(of: $0).key }),
            let kept = try? await sealed(name), plan.chunks.contains(kept.chunk)
        else { return blob }
        if plan.cheat == .excuses { throw BlobStoreError(.failed, "the disk is asleep") }
        let another = plan.cheat.takesAnother ? await plan.another(kept.chunk) : nil
        guard let shown = plan.cheat.bytes(insteadOf: kept.bytes, another: another) else { return nil }
        return try? StoredBlob.wrap(shown, chunk: kept.chunk, terms: kept.terms, keys: keys)
    }
}
