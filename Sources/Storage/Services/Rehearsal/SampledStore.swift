import QuloudCore
import QuloudHolder
import QuloudOwner

/// An own store in a light rehearsal, whose index has the tables of only some packs.
///
/// A recovery reads the table of every pack. Here the node's own index says which packs a request needs, and just those
/// are read first. That is only a hint: a chunk is found if the store lists its pack, and the pack's table names it.
final class SampledStore: AttachedStore, HolderChannel {
    private let holder: StoreHolder
    private let medium: RehearsalMedium
    private let listed: Set<PackID>
    private let hints: any ChunkIndex
    private let turn = AsyncLock()

    /// - Parameter listed: all packs that the store has listed.
    init(_ holder: StoreHolder, on medium: RehearsalMedium, listed: Set<PackID>, hints: any ChunkIndex) {
        self.holder = holder
        self.medium = medium
        self.listed = listed
        self.hints = hints
    }

    var node: KnownNode { holder.node }
    var writeObstacle: String? { holder.writeObstacle }
    var channel: any HolderChannel { self }

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        if kind == .locate || kind == .retrieve {
            let message = request(ReturnAddress("rehearsal"))
            // The holder is the one to refuse a malformed request.
            let parsed = try? OwnershipRequest.parse(message, as: kind == .locate ? .locateRequest : .retrieveRequest)
            do { try await readTables(for: parsed?.request.chunks ?? []) } catch {
                throw FabricError(.failed, Failure(ofStore: error).message)
            }
        }
        return try await holder.channel.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    private func readTables(for chunks: [ChunkID]) async throws {
        let needed = listed.intersection(try await hints.holdings(of: chunks).values.joined().map(\.place.pack))
        try await turn.withLock {
            let shown = medium.shown.value ?? []
            guard !needed.isSubset(of: shown) else { return }
            medium.shown.set(needed.union(shown).sorted())
            _ = try await StoreListing(holder.context).compare(trustingTables: true) { _ in }
        }
    }

    // MARK: Changes

    private static let refusal = FabricError(.denied, StoreHolder.readOnly)

    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value {
        try await work()
    }

    func seal(for keys: OwnerKeys) throws { throw Self.refusal }
    func open(_ mailbox: MailboxID, limits: [RateLimit]) throws(FabricError) { throw Self.refusal }
    func offer(_ offers: [Offer], in mailbox: MailboxID) throws(FabricError) -> Set<ChunkID> { throw Self.refusal }
    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) -> [[UInt8]] { [] }
    func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) {}
    func close(_ mailbox: MailboxID) {}
}
