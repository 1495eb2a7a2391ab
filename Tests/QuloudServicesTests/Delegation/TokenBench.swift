import QuloudCore
import QuloudCrypto
import QuloudDelegation
import QuloudHolder
import QuloudRuntime
import QuloudServices
import QuloudTestKit
import Testing

/// A token, and a holder that answers requests under it without a network. The values are those of `repair.txt`.
final class TokenBench {
    static let day = Duration.seconds(86_400)

    let time = ManualTime()
    let entropy = SeededEntropy(seed: 1)
    let owner: NodeKeys
    let delegate: NodeKeys
    let root: OwnerKeys
    let secret = TokenBench.bytes(7)
    let token: RepairToken
    let store = InMemoryRepairStore()
    let blobs = InMemoryBlobStore()
    let holder: HolderContext
    private(set) var repair: RepairExtension

    /// - Parameter number: of the node that answers; 2 is the delegate.
    init(at number: UInt8 = 3) throws {
        (owner, delegate) = (try Self.keys(1), try Self.keys(2))
        root = try OwnerKeys(root: SecretBytes(copying: Self.bytes(8)))
        let terms = RepairToken.Terms(
            delegate: delegate.id, issued: time.now, expires: time.now.advanced(by: Self.day * 200),
            lease: Self.day * 180, guardFor: Self.day * 30, grace: Self.day * 3, auditPeriod: Self.day * 30,
            site: "home")
        token = try RepairToken(terms, revokedBy: secret, signedBy: owner.identity)
        let index = InMemoryChunkIndex()
        holder = HolderContext(
            keys: try Self.keys(number), index: index, heads: index, blobs: blobs,
            fabric: SimulatedFabric(time: time).holder(), time: time, entropy: entropy, settings: HolderSettings(),
            isOwn: { _ in false }, note: { _ in })
        repair = RepairExtension(holder.keys, store: store, canBeDelegate: true)
    }

    static func bytes(_ byte: UInt8) -> Bytes32 { Bytes32([UInt8](repeating: byte, count: 32)) ?? Bytes32() }
    static func keys(_ number: UInt8) throws -> NodeKeys { try NodeKeys(secret: SecretBytes(copying: bytes(number))) }

    func restart() { repair = RepairExtension(holder.keys, store: store, canBeDelegate: true) }

    func permit(for sealed: [UInt8], copies: Int = 3, under other: RepairTokenID? = nil) throws -> RepairPermit {
        let id = SealedChunk.id(of: sealed)
        return try RepairPermit(
            id, size: sealed.count, copies: copies, retrievalKey: root.own.retrievalKeys(of: id).publicPoint,
            ownership: root.ownership.keys(of: id), token: other ?? token.id, entropy: entropy)
    }

    func ask(_ action: RepairRequest.Action, as sender: NodeID? = nil) async throws -> RepairResponse {
        let address = ReturnAddress("inbox")
        let context = RequestContext.fresh(for: holder.keys.id, returnAddress: address, time: time, entropy: entropy)
        let request = RepairRequest(action, under: token, context: context).encoded
        let question = Question(kind: .repair, request: request, returnAddress: address, sender: sender ?? delegate.id)
        let bytes =
            try await repair.requestHandlers[.repair]?(
                question, RequestRouter(as: holder.keys, time: time) { _ in }, holder) ?? []
        return (try? RepairResponse.verified(bytes, from: holder.keys.id, request: SHA256.hash(request)))
            ?? .chunk(bytes)
    }

    @discardableResult
    func put(_ sealed: [UInt8], head: [UInt8] = []) async throws -> RepairResponse {
        try await ask(.store(permit(for: sealed), offset: 0, bytes: sealed, head: head))
    }

    func holding(_ sealed: [UInt8]) async throws -> Holding {
        let all = try await holder.index.holdings(of: [SealedChunk.id(of: sealed)])
        return try #require(all.values.first?.first)
    }
}
