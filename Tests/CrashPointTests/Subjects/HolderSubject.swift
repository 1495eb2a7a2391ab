import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudHolder
import QuloudSQLite
import QuloudTestKit

/// A holder that appends to packs and frees their space, with the services that the daemon uses.
struct HolderSubject: CrashSubject {
    static let name = "holder"
    /// Without holes, freeing copies the live blobs to a new pack.
    let punches: Bool

    private struct WithoutHoles: WrappedStore {
        let wrapped: any BlobStore
        func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }
    }

    func prepare(_ folder: String) async throws { _ = try await open(folder) }

    func open(_ folder: String) async throws -> HolderContext { try await host(in: folder).context }

    private func host(in folder: String) async throws -> HolderHost {
        let blobs = try await FileBlobStore.open(Array("\(folder)/blobs".utf8))
        let index = try await SQLiteChunkIndex.open(at: "\(folder)/index")
        try await index.checkIntegrity()
        var settings = HolderSettings()
        settings.packBlobs = 5
        let medium = HolderMedium(blobs: punches ? blobs : WithoutHoles(wrapped: blobs), heads: index)
        let context = HolderContext(
            keys: try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: 1, count: 32))), index: index,
            heads: medium.heads, blobs: medium.blobs,
            fabric: SimulatedFabric(time: SystemTime()).holder(), time: SystemTime(), entropy: SystemEntropy(),
            settings: settings, isOwn: { _ in false }, note: { _ in })
        return HolderHost(StoreIndex(index, .mayLackRows, complete: {}, close: { _ in }), medium, context)
    }

    static func bytes(_ key: UInt64) -> [UInt8] { Array(repeating: UInt8(key), count: 900 + Int(key) * 2500) }

    static func row(_ holding: Holding) -> [UInt8] { Array("\(holding)".utf8) }

    func script() -> [CrashAction<HolderContext>] {
        [store([1, 2, 3]), store([4]), store([5, 6]), remove([2]), store([7]), remove([1, 3, 4, 5]), store([8])]
    }

    /// The actions of the script that take chunks.
    static let stores = [0, 1, 2, 4, 6]

    /// Each chunk counts by itself: there is no promise that a batch is seen as a whole.
    private func store(_ numbers: [UInt64]) -> CrashAction<HolderContext> {
        let values = numbers.map { ("chunk \(Self.bytes($0).count)", [[1]] as [[UInt8]?]) }
        return CrashAction(CrashChange(Dictionary(uniqueKeysWithValues: values))) { context, _ in
            let context = context
            try await PackWriter.using(context) { writer in
                var holdings: [Holding] = []
                for number in numbers {
                    holdings.append(try await Self.wrapped(number, context).write(to: writer, for: .numbered(1)))
                }
                try await writer.commit(holdings)
            }
        }
    }

    private static func wrapped(_ number: UInt64, _ context: HolderContext) throws -> WrappedChunk {
        let (sealed, now) = (bytes(number), context.time.now)
        let key = try Point(validating: context.keys.agreementKey.value)
        let request = StoreRequest(
            chunk: SealedChunk.id(of: sealed), node: nil, size: sealed.count, slot: 0, lease: .zero, guardFor: .zero,
            retrievalKey: key, ownershipKey: key, mailbox: .numbered(1), excluded: [], issued: now, expires: now)
        return try WrappedChunk(
            sealed, chunk: request.chunk, terms: HoldingTerms(request: request, leaseUntil: now, storedAt: now),
            guardedUntil: nil, by: context.keys)
    }

    private func remove(_ numbers: [UInt64]) -> CrashAction<HolderContext> {
        let values = numbers.map { ("chunk \(Self.bytes($0).count)", [nil] as [[UInt8]?]) }
        return CrashAction(CrashChange(Dictionary(uniqueKeysWithValues: values))) { context, _ in
            let held = try await context.index.holdings(of: numbers.map { SealedChunk.id(of: Self.bytes($0)) })
            guard held.count == numbers.count else { throw Broken("a chunk was not stored") }
            try await context.index.remove(Array(held.values.joined()))
            try await FreeSpace(context).run(isUrgent: true)
        }
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let host = try await host(in: folder)
        let context = host.context
        try await host.completeIndex()
        try await FreeSpace(context).run(isUrgent: true)
        var found: CrashLedger.Values = [:]
        let holdings = try await context.index.holdings(after: nil, limit: 100)
        for holding in holdings {
            guard holding.state == .stored, try await context.isIntact(holding) else {
                throw Broken("the blob of chunk \(holding.size) is not as its row says")
            }
            found["chunk \(holding.size)"] = [1]
        }
        let usage = try await context.index.usage()
        guard usage.chunks == holdings.count, usage.storedBytes == holdings.reduce(0, { $0 + Int64($1.storedSize) })
        else { throw Broken("the usage is not the sum of the rows") }
        let packs = try await context.blobs.packs(after: nil, limit: 100)
        guard Set(packs) == Set(holdings.map(\.place.pack)) else { throw Broken("a pack without holdings is left") }
        return found
    }
}

/// A promise was not kept.
struct Broken: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

extension Identifier {
    /// The opposite of `numbered`.
    var number: UInt64 { UInt64(description.suffix(16), radix: 16) ?? 0 }
}
