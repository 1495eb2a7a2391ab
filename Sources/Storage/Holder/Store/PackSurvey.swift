import QuloudCore

/// What a pack says of itself, without the index.
struct PackSurvey: Sendable {
    enum Content: Sendable {
        /// From its table; the blobs were not read.
        case listed([PackTable.Entry])
        /// Found by reading all of it, since it does not end with a table.
        case scanned([ScannedBlob])
        /// Blocks that were never written, as a crash leaves them.
        case blank
        /// Nothing in it opens under this node's keys, though so many blobs begin in it.
        case foreign(headers: Int)
        case newerFormat
    }

    struct ScannedBlob: Sendable {
        let chunk: ChunkID
        let terms: HoldingTerms
        let offset: Int64
        let storedSize: Int
        let isWhole: Bool
    }

    let size: Int64
    let content: Content

    var endsWithTable: Bool { if case .listed = content { true } else { false } }

    /// Most tables fit, so that one read is enough.
    private static let tailSize = 16 << 10

    /// Nil if the pack is gone.
    init?(_ pack: PackID, in store: any BlobStore, by keys: NodeKeys) async throws(BlobStoreError) {
        guard let size = try await store.size(of: pack) else { return nil }
        self.size = size
        if let table = try await Self.table(of: pack, size: size, in: store, keys) {
            content = .listed(table.entries)
        } else {
            content = try await Self.scan(pack, size: size, in: store, keys)
        }
    }

    private static func table(
        of pack: PackID, size: Int64, in store: any BlobStore, _ keys: NodeKeys
    ) async throws(BlobStoreError) -> PackTable? {
        func tail(_ count: Int) async throws(BlobStoreError) -> [UInt8] {
            try await store.read(count, at: BlobPlace(pack, at: max(0, size - Int64(count)))) ?? []
        }
        guard size > 0, size == BlobPlace.aligned(size) else { return nil }
        let first = try await tail(tailSize)
        guard let count = PackTable.size(endingWith: first) else { return nil }
        return PackTable(endingWith: count <= tailSize ? first : try await tail(count), of: pack, by: keys)
    }

    /// Looks for a blob's header at the start of each block.
    private static func scan(
        _ pack: PackID, size: Int64, in store: any BlobStore, _ keys: NodeKeys
    ) async throws(BlobStoreError) -> Content {
        var blobs: [ScannedBlob] = []
        var (headers, isBlank, isNewer) = (0, true, false)
        var offset: Int64 = 0
        while offset < size {
            let window =
                try await store.read(BlobPlace.aligned(StoredBlob.sizeMax), at: BlobPlace(pack, at: offset)) ?? []
            guard !window.isEmpty else { break }
            var step = BlobPlace.alignment
            do throws(BlobError) {
                let header = try StoredBlob.header(of: window)
                headers += 1
                if let blob = scanned(window, header, at: BlobPlace(pack, at: offset), keys) {
                    blobs.append(blob)
                    step = BlobPlace.aligned(blob.storedSize)
                }
            } catch {
                isNewer = isNewer || error == .newerFormat
            }
            while step < window.count, !StoredBlob.begins(window[step...]) { step += BlobPlace.alignment }
            if offset == 0, window.prefix(BlobPlace.alignment).contains(where: { $0 != 0 }) { isBlank = false }
            offset += Int64(step)
        }
        guard blobs.isEmpty else { return .scanned(blobs) }
        return isNewer ? .newerFormat : isBlank && headers == 0 ? .blank : .foreign(headers: headers)
    }

    private static func scanned(
        _ window: [UInt8], _ header: StoredBlob.Header, at place: BlobPlace, _ keys: NodeKeys
    ) -> ScannedBlob? {
        guard let terms = header.terms(in: place.pack, by: keys) else { return nil }
        let size = header.size(terms)
        let sealed = try? StoredBlob.unwrap(
            Array(window.prefix(size)), expecting: header.chunk, ownershipKey: terms.ownershipKey, keys: keys)
        return ScannedBlob(
            chunk: header.chunk, terms: terms, offset: place.offset, storedSize: size,
            isWhole: sealed.map { SealedChunk.id(of: $0) == header.chunk } ?? false)
    }

    /// Rows for the blobs, with the longest lease and lock that can have been promised: renewals are not in a pack.
    func holdings(in pack: PackID, by keys: NodeKeys, leaseMax: Duration, now: Timestamp) -> [Holding] {
        func row(_ entry: PackTable.Entry, storedSize: Int, state: Holding.State) -> Holding? {
            guard let key = RowTerms.key(of: entry.chunk, own: RowTerms.split(entry.sealedTerms).own, by: keys)
            else { return nil }
            var row = Holding(
                key: key, chunk: entry.chunk, size: entry.size, storedSize: storedSize, sealedTerms: entry.sealedTerms,
                groupTag: entry.groupTag, leaseUntil: now.advanced(by: leaseMax), storedAt: entry.storedAt,
                state: state, place: BlobPlace(pack, at: entry.offset))
            guard let terms = RowTerms.open(row, by: keys) else { return nil }
            row.guardedUntil = GuardRule.end(terms.guardFor, lease: terms.guardFor, from: now)
            row.memberTag = keys.memberTag(terms.member)
            return row
        }
        switch content {
        case .listed(let entries):
            return entries.compactMap { row($0, storedSize: StoredBlob.size(forSealed: $0.size), state: .stored) }
        case .scanned(let blobs):
            return blobs.compactMap { blob in
                let entry = PackTable.Entry(
                    chunk: blob.chunk, offset: blob.offset, size: blob.terms.size,
                    sealedTerms: RowTerms.seal(blob.terms, of: blob.chunk, by: keys),
                    groupTag: keys.groupTag(blob.terms.group), storedAt: blob.terms.storedAt)
                var found = row(entry, storedSize: blob.storedSize, state: blob.isWhole ? .stored : .damaged)
                found?.leaseUntil = max(blob.terms.leaseUntil, now.advanced(by: leaseMax))
                return found
            }
        case .blank, .foreign, .newerFormat: return []
        }
    }
}
