import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Leaves a head with the nodes that keep a chunk: whoever has the head's keys finds it there, and what it leads to. It goes with that chunk.
struct ReaderHeads: Sendable {
    private let context: OwnerContext
    private static let triesMax = 3

    init(_ context: OwnerContext) { self.context = context }

    /// Returns the nodes that keep it now.
    func spread(
        _ content: [UInt8], sealedBy sealing: HeadSealing, signedBy keys: Ed25519.KeyPair, with chunk: ChunkRef
    ) async throws -> Set<NodeID> {
        let replicas = try await context.catalog.replicas(of: [chunk.id])[chunk.id, default: []]
        return try await withThrowingTaskGroup(of: NodeID?.self) { group in
            for node in replicas.filter(\.state.counts).map(\.node) where context.kind(of: node).isInNetwork {
                group.addTask { try await put(content, sealing, keys, chunk.handle, at: node) ? node : nil }
            }
            return try await group.compactMap { $0 }.reduce(into: []) { $0.insert($1) }
        }
    }

    /// Somebody else who has the keys may have left another one there, or it is an older one: then this one follows it.
    private func put(
        _ content: [UInt8], _ sealing: HeadSealing, _ keys: Ed25519.KeyPair, _ chunk: ChunkHandle, at node: NodeID
    ) async throws -> Bool {
        var kept: CatalogHead?
        var previous = Bytes32()
        for _ in 0..<Self.triesMax {
            let (number, isOver) = (kept?.sequence ?? 0).addingReportingOverflow(1)
            guard !isOver else { return false }
            let head = CatalogHead(
                key: sealing.key, sequence: number, previous: previous, issued: context.time.now,
                sealedContent: try sealing.seal(content))
            let record = HeadRecord(sequence: number, bytes: head.signed(by: keys))
            do {
                let answer = try await HeadKeeper(context, signing: keys).offer(
                    record, replacing: previous, at: node, [chunk])
                guard let answer else { return false }
                if answer.bytes == record.bytes || (try? sealing.open(answer.head.sealedContent)) == content {
                    return true
                }
                (kept, previous) = (answer.head, SHA256.hash(answer.bytes))
            } catch let error as FabricError where !error.isOfBroker {
                try Task.checkCancellation()
                return false
            }
        }
        return false
    }
}
