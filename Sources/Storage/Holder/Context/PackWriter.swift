import QuloudCore

/// Appends blobs to packs, and makes them durable together. Every blob enters the store this way.
///
/// Whoever adds a blob must end with `commit` or `abandon`.
package actor PackWriter {
    private struct Target: Sendable {
        let pack: OpenPacks.Pack
        let batch: any BlobBatch
    }

    private let context: HolderContext
    private var targets: [Target] = []
    /// Where each member's next blob goes; nil stands for blobs that get a pack of their own.
    private var current: [NodeID?: Target] = [:]
    private let choosing = AsyncLock()

    init(_ context: HolderContext) { self.context = context }

    /// Abandons whatever `body` does not commit.
    package static func using(_ context: HolderContext, _ body: (PackWriter) async throws -> Void) async throws {
        let writer = PackWriter(context)
        do {
            try await body(writer)
        } catch {
            await writer.abandon()
            throw error
        }
        await writer.abandon()
    }

    /// Writes a blob at once, so that memory does not hold it. Several may be added at the same time.
    /// - Parameter member: whose open pack it joins; nil for a new pack.
    func add(_ blob: ArraySlice<UInt8>, for member: NodeID?) async throws(BlobStoreError) -> BlobPlace {
        let (target, offset) = try await reserve(blob.count, for: member)
        do throws(BlobStoreError) {
            try await target.batch.write(blob, at: offset)
        } catch {
            context.openPacks.close(target.pack.id)
            throw error
        }
        context.watch.advanced(at: context.time.uptime)
        return BlobPlace(target.pack.id, at: offset)
    }

    /// For each pack: its table, the sync, and then the index. The locks of the holdings must be held.
    /// - Parameter holdings: of the blobs that were added.
    package func commit(_ holdings: [Holding]) async throws {
        do {
            while let target = targets.first {
                let own = holdings.filter { $0.place.pack == target.pack.id }
                guard !own.isEmpty else {
                    await abandon(targets.removeFirst())
                    continue
                }
                try await commit(own, to: target)
                context.openPacks.leave(targets.removeFirst().pack.id)
            }
        } catch {
            await abandon()
            throw error
        }
    }

    func abandon() async {
        while let target = targets.popLast() { await abandon(target) }
    }

    private func commit(_ holdings: [Holding], to target: Target) async throws {
        let pack = target.pack
        try await pack.turn.lock()
        defer { pack.turn.unlock() }
        let keys = Set(holdings.map(\.key))
        let earlier = try await context.index.holdings(in: [pack.id]).filter { !keys.contains($0.key) }
        let table = try PackTable(earlier + holdings).sealed(for: pack.id, by: context.keys)
        let offset = pack.reserve(table.count)
        try await target.batch.write(table[...], at: offset)
        try await target.batch.commit()
        let length = offset + Int64(table.count)
        pack.committedLength = length
        context.watch.advanced(at: context.time.uptime)
        try await context.index.commit(holdings, [.length(pack.id, length)])
    }

    /// A pack with nothing durable is removed. Otherwise the scrub finds that it is longer than the index knows.
    private func abandon(_ target: Target) async {
        let pack = target.pack
        context.openPacks.close(pack.id)
        context.openPacks.leave(pack.id)
        await context.openPacks.exclusively(pack.id) { [context] in
            if pack.committedLength == nil { try? await context.blobs.remove([pack.id]) }
        }
    }

    private func reserve(_ size: Int, for member: NodeID?) async throws(BlobStoreError) -> (Target, Int64) {
        do { try await choosing.lock() } catch { throw BlobStoreError(.failed, "cannot store blobs: cancelled") }
        defer { choosing.unlock() }
        while true {
            if let target = current[member],
                let offset = target.pack.reserve(blob: size, most: context.settings.packBlobs)
            {
                return (target, offset)
            }
            let pack = await nextPack(for: member)
            let target = Target(
                pack: pack, batch: context.blobs.batch(into: pack.id, isNew: pack.committedLength == nil))
            targets.append(target)
            current[member] = target
        }
    }

    private func nextPack(for member: NodeID?) async -> OpenPacks.Pack {
        let fresh = PackID(context.entropy.bytes32())
        guard let member, context.blobs.appends else { return context.openPacks.begin(fresh) }
        while true {
            let pack = context.openPacks.join(of: member, or: fresh, context.settings)
            guard let length = pack.committedLength else { return pack }
            // Appending to a pack that has lost its end would turn missing blobs into damaged ones.
            if let size = try? await context.blobs.size(of: pack.id), size >= length { return pack }
            context.openPacks.close(pack.id)
            context.openPacks.leave(pack.id)
        }
    }
}
