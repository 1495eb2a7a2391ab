package import QuloudCore

/// The contract of `BlobStore`, rule by rule.
package enum BlobStoreConformance: String, ConformanceRule {
    case rangesRoundTrip, missingIsNil, readsEndWithThePack, writesAtOnceAllArrive, batchIsCommittedOnce
    case emptyBatchMakesNothing, appendsKeepWhatWasThere, aGonePackIsNotMadeAgain, holesSpareTheirNeighbours
    case removeHidesThePack, removeMissingSucceeds, quarantineHidesThePack, quarantineMissingSucceeds
    case nothingIsSaidWhileTheVolumeIsAway, namesPageInOrder, survivesReopen, roomIsPlausible

    private static let pack = PackID.numbered(1)

    /// Checks this rule against a fresh store. Throws `ConformanceFailure`, or whatever the store throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any BlobStore>) async throws {
        let subject = try await make()
        let store = subject.port
        switch self {
        case .rangesRoundTrip, .missingIsNil, .readsEndWithThePack: try await checkReading(store)
        case .writesAtOnceAllArrive, .batchIsCommittedOnce, .emptyBatchMakesNothing: try await checkBatches(store)
        case .appendsKeepWhatWasThere, .aGonePackIsNotMadeAgain: try await checkAppending(store)
        case .holesSpareTheirNeighbours: try await checkHoles(store)
        case .removeHidesThePack, .removeMissingSucceeds, .quarantineHidesThePack, .quarantineMissingSucceeds:
            try await checkRemoving(subject)
        case .nothingIsSaidWhileTheVolumeIsAway: try await checkAway(subject)
        case .namesPageInOrder: try await checkNames(store)
        case .survivesReopen:
            try await store.put(Self.writes, into: Self.pack, isNew: true)
            try await requireStored(Self.writes, in: try await subject.reopen())
        case .roomIsPlausible:
            let room = try await store.room()
            try require(
                room.totalBytes > 0 && (0...room.totalBytes).contains(room.freeBytes), "the room is implausible")
        }
    }

    /// Small and large, of whole blocks and not. They end with block 300.
    private static let writes: [CollectedWrites.Write] = [(0, 300), (1, 70_000), (20, StoredBlob.sizeMax), (299, 4096)]
        .map { block, size in (Int64(block) * 4096, SeededEntropy(seed: UInt64(block)).bytes(size)) }

    private static func file(_ number: UInt64) -> NamedBlob {
        NamedBlob(name: .numbered(number), bytes: [UInt8(number)])
    }

    private func requireStored(_ writes: [CollectedWrites.Write], in store: any BlobStore) async throws {
        for (offset, bytes) in writes {
            let found = try await store.read(bytes.count, at: BlobPlace(Self.pack, at: offset))
            try require(found == bytes, "at \(offset) there are \(found.map { "\($0.count) other" } ?? "no") bytes")
        }
    }

    private func requireNames(_ numbers: [UInt64], in store: any BlobStore) async throws {
        try require(try await store.packs(after: nil, limit: 1000), is: numbers.map { .numbered($0) }, "names")
    }

    private func checkReading(_ store: any BlobStore) async throws {
        try await store.put(Self.writes, into: Self.pack, isNew: true)
        switch self {
        case .missingIsNil:
            try require(try await store.read(9, at: BlobPlace(.numbered(9), at: 0)), is: nil, "a pack never written")
            try require(try await store.size(of: .numbered(9)), is: nil, "its size")
        case .readsEndWithThePack:
            try require(try await store.size(of: Self.pack), is: 300 * 4096, "the size")
            let last = try await store.read(100_000, at: BlobPlace(Self.pack, at: 299 * 4096))
            try require(last == Self.writes[3].bytes, "a read across the end gives other bytes")
            try require(try await store.read(9, at: BlobPlace(Self.pack, at: 300 * 4096)), is: [], "a read behind it")
        default: try await requireStored(Self.writes, in: store)
        }
    }

    private func checkBatches(_ store: any BlobStore) async throws {
        let batch = store.batch(into: Self.pack, isNew: true)
        guard self != .emptyBatchMakesNothing else {
            try await batch.commit()
            return try await requireNames([], in: store)
        }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for (offset, bytes) in Self.writes.reversed() {
                tasks.addTask { try await batch.write(bytes[...], at: offset) }
            }
            try await tasks.waitForAll()
        }
        try await batch.commit()
        try await requireStored(Self.writes, in: store)
        guard self == .batchIsCommittedOnce else { return }
        var refused = 0
        do { try await batch.write([1], at: 0) } catch { refused += 1 }
        do { try await batch.commit() } catch { refused += 1 }
        try require(refused == 2, "a batch that was committed takes more, or is committed again")
    }

    /// A store that does not append must refuse to.
    private func checkAppending(_ store: any BlobStore) async throws {
        let (first, rest) = (Array(Self.writes[..<2]), Array(Self.writes[2...]))
        if self == .appendsKeepWhatWasThere { try await store.put(first, into: Self.pack, isNew: true) }
        let isAppended = (try? await store.put(rest, into: Self.pack, isNew: false)) != nil
        try require(isAppended, is: store.appends && self == .appendsKeepWhatWasThere, "whether it was appended")
        guard self == .appendsKeepWhatWasThere else { return try await requireNames([], in: store) }
        try await requireStored(isAppended ? Self.writes : first, in: store)
    }

    private func checkHoles(_ store: any BlobStore) async throws {
        try await store.put(Self.writes, into: Self.pack, isNew: true)
        var expected = Self.writes
        if try await store.punch([4096..<81_920], in: Self.pack) {
            expected[1].bytes = Array(repeating: 0, count: 70_000)
        }
        try await requireStored(expected, in: store)
        try require(try await store.size(of: Self.pack), is: 300 * 4096, "the size")
    }

    private func checkRemoving(_ subject: PortUnderTest<any BlobStore>) async throws {
        let store = subject.port
        try await store.put([Self.file(1), Self.file(2)])
        let isMissing = self == .removeMissingSucceeds || self == .quarantineMissingSucceeds
        let name = PackID.numbered(isMissing ? 9 : 1)
        if self == .removeHidesThePack || self == .removeMissingSucceeds {
            try await store.remove([name, name])
        } else {
            try await store.quarantine(name)
        }
        try require(try await store.content(of: name), is: nil, "its content")
        try await requireNames(isMissing ? [1, 2] : [2], in: try await subject.reopen())
    }

    /// Neither that a pack is gone, nor that one was removed, nor that there is room; and nothing is written.
    private func checkAway(_ subject: PortUnderTest<any BlobStore>) async throws {
        let store = subject.port
        try await store.put(Self.writes, into: Self.pack, isNew: true)
        try await subject.setAway(true)
        let calls: [(String, () async throws -> Void)] = [
            ("read", { _ = try await store.read(1, at: BlobPlace(Self.pack, at: 0)) }),
            ("size of what never was", { _ = try await store.size(of: .numbered(9)) }),
            ("remove", { try await store.remove([Self.pack]) }),
            ("quarantine", { try await store.quarantine(Self.pack) }),
            ("put", { try await store.put([Self.file(4)]) }),
            ("room", { _ = try await store.room() }),
            ("names", { _ = try await store.packs(after: nil, limit: 9) }),
        ]
        for (name, call) in calls {
            do {
                try await call()
                try require(false, "\(name) succeeds without a volume")
            } catch let error as BlobStoreError {
                try require(error.kind, is: .absent, "what \(name) says without a volume")
            }
        }
        try await subject.setAway(false)
        let again = try await subject.reopen()
        try await requireStored(Self.writes, in: again)
        try await requireNames([1], in: again)
    }

    private func checkNames(_ store: any BlobStore) async throws {
        try await requireNames([], in: store)
        let entropy = SeededEntropy(seed: 7)
        let files = (0..<50).map { _ in NamedBlob(name: .drawn(from: entropy), bytes: entropy.bytes(40)) }
        try await store.put(files)
        let expected = files.map(\.name).sorted()
        var found: [PackID] = []
        while true {
            let page = try await store.packs(after: found.last, limit: 7)
            try require(page.count <= 7 && found.count <= files.count, "pages are too long, or do not end")
            if page.isEmpty { break }
            found += page
        }
        try require(found == expected, "paging does not give each name once, in order")
        // A name that is not there is a position all the same.
        try require(try await store.packs(after: .numbered(0), limit: 1), is: [expected[0]], "the first name")
    }
}
