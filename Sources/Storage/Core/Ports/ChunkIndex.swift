/// What a holder keeps, summed up. Kept in the same transaction as the rows, so reading it costs nothing.
package struct HolderUsage: Sendable, Equatable {
    /// Holdings in every state.
    package var chunks = 0
    /// Bytes on disk of all blobs, trash and dead blobs included.
    package var storedBytes: Int64 = 0
    package var trashedChunks = 0
    package var damagedChunks = 0
    package var missingChunks = 0
    package init() {}
}

/// What a holder keeps for one member, in every state.
package struct MemberUsage: Sendable, Equatable {
    package var chunks: Int
    /// On disk, trash included.
    package var storedBytes: Int64
    /// Of chunks that their owner has not let go.
    package var neededBytes: Int64
    package init(chunks: Int = 0, storedBytes: Int64 = 0, neededBytes: Int64 = 0) {
        (self.chunks, self.storedBytes, self.neededBytes) = (chunks, storedBytes, neededBytes)
    }
}

package enum ChunkIndexError: Error, Sendable, Equatable {
    case damaged(String)
    case foreign(String)
    case newerFormat(String)
    case locked(String)
    case full(String)
    case failed(String)
}

/// The holder's index of what lies in its blob store.
///
/// - Durable: when a call that changes something returns, the change survives a power cut. One call is one transaction.
/// - Idempotent: committing the same holding again replaces it; changing or removing an unknown key does nothing.
/// - A failed or cancelled call changes nothing.
package protocol ChunkIndex: Sendable {
    /// Lets the index leave out what follows from the node's keys. Call it before reading or writing any holding.
    func use(_ keys: NodeKeys)

    /// Inserts holdings or replaces them by key, and then applies the changes. A holding that moves leaves a dead blob.
    func commit(_ holdings: [Holding], _ changes: [PackChange]) async throws(ChunkIndexError)
    /// Every holding of each chunk, whatever its state. Unknown chunks are absent.
    func holdings(of chunks: [ChunkID]) async throws(ChunkIndexError) -> [ChunkID: [Holding]]
    /// Whether another chunk of the group is here, in whatever state.
    func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) async throws(ChunkIndexError) -> Bool
    /// What is stored for the member with this tag since before `moment`, and not in the trash, in order of chunk after the given one.
    func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(ChunkIndexError) -> [Holding]
    /// How far the stock of a member was gone through; replaced by the next.
    func stockRecord(of member: [UInt8]) async throws(ChunkIndexError) -> [UInt8]?
    func keep(stockRecord: [UInt8], of member: [UInt8]) async throws(ChunkIndexError)
    /// Removes the rows, whose blobs count as dead from then on.
    func remove(_ holdings: [Holding]) async throws(ChunkIndexError)
    func usage() async throws(ChunkIndexError) -> HolderUsage
    /// By the tags of members; exact, and kept in the same transactions.
    func usageByMember() async throws(ChunkIndexError) -> [[UInt8]: MemberUsage]
    /// Trashed holdings whose time in the trash ended before `moment`, and damaged or missing ones whose lease did;
    /// oldest first.
    func discarded(before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding]
    /// Trashed holdings whose time in the trash ends after `moment`, in any order.
    func trashed(beyond moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding]
    /// Stored holdings whose lease ended before `moment`, oldest first; only those of one member if its tag is given.
    func expired(of member: [UInt8]?, before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding]
    /// For each member whose stored holdings all have leases that end before `moment`, one that ends last. In order
    /// of their tags.
    func lastLeases(before moment: Timestamp) async throws(ChunkIndexError) -> [Holding]
    /// False when a write failed so that none is tried again until the index is opened anew. Reading goes on.
    var takesChanges: Bool { get async }
    /// The holdings of each pack in turn, in order of offset. Costs a hard disk one seek for each pack.
    func holdings(in packs: [PackID]) async throws(ChunkIndexError) -> [Holding]

    func packs(_ query: PackQuery, limit: Int) async throws(ChunkIndexError) -> [PackRecord]
}

extension ChunkIndex {
    package func commit(_ holdings: [Holding]) async throws(ChunkIndexError) { try await commit(holdings, []) }

    package func record(of pack: PackID) async throws(ChunkIndexError) -> PackRecord? {
        try await packs(.named([pack]), limit: 1).first
    }

    /// The holdings of the first few packs.
    package func someHoldings() async throws(ChunkIndexError) -> [Holding] {
        try await holdings(in: packs(.after(nil), limit: 16).map(\.pack))
    }
}

/// A holding that keeps a catalog head alive.
package struct Voucher: Sendable, Hashable {
    package let key: HoldingKey
    /// What the index finds it by. Nil for a blob that is a pack by itself.
    package let chunk: ChunkID?

    package init(_ key: HoldingKey, of chunk: ChunkID?) { (self.key, self.chunk) = (key, chunk) }
}

/// The newest catalog head of each owner that asked this node to keep one. A head goes with the
/// last of the holdings that vouch for it.
package protocol HeadStore: Sendable {
    /// Keeps `record`, vouched for by those of the holdings that are in the index, if what is kept for the key is `old` still
    /// (`nil`: nothing). Returns false when it is not, or when there is none of them. A holding vouches for one head: what it
    /// vouched for before loses it, and is let go when it has no other. Durable on return.
    ///
    /// A head that goes by this, either way, is remembered, unless another of its key was within the day before `moment`: for
    /// `Limits.earlierHeadsFor`, or as long as one of the holdings is there that vouched for it.
    func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool
    func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]?
    /// Heads that are remembered, the newest first.
    func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]]
}

extension ChunkIndexError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .damaged(let text):
            Failure(
                .failed, text, hint: "restart the node, which moves the index aside and rebuilds it from the blobs")
        case .foreign(let text): .foreignDatabase(text)
        case .newerFormat(let text): .newerDatabase(text)
        case .locked(let text): .lockedDatabase(text)
        case .full(let text): .fullDisk(text)
        case .failed(let text): .failedDatabase(text)
        }
    }
}

/// What the owner's and the holder's databases fail by in the same way.
extension Failure {
    static func foreignDatabase(_ text: String) -> Failure {
        Failure(.notFound, text, hint: "check `[node] data_dir`: the folder belongs to another program")
    }
    static func newerDatabase(_ text: String) -> Failure {
        Failure(.failed, text, hint: "upgrade quloud; a newer version wrote this file")
    }
    static func lockedDatabase(_ text: String) -> Failure {
        Failure(.locked, text, hint: "stop the other program that has it open, and try again")
    }
    static func fullDisk(_ text: String) -> Failure {
        Failure(.failed, text, hint: "free some space on the disk and try again")
    }
    static func failedDatabase(_ text: String) -> Failure {
        Failure(.failed, text, hint: "check the disk, and run `quloud doctor` for details")
    }
}
