import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudCore
@testable import QuloudOwner

/// Small files as they lie after many snapshots: each in another bundle than its neighbours.
private struct Scattered: Sendable {
    static let attributes = EntryAttributes(mode: 0o640, user: 1, group: 2, modifiedSeconds: 7, modifiedNanoseconds: 8)

    let bundles: Int
    let filesPerBundle: Int
    let size: Int

    var files: Range<Int> { 0..<bundles * filesPerBundle }
    var bundleSize: Int { filesPerBundle * size }
    var segments: [Segment] { files.map(segment) }

    func content(_ file: Int) -> [UInt8] { [UInt8](repeating: UInt8(file % 251), count: size) }
    func name(_ file: Int) -> String { "d/\(100_000 + file)" }

    func segment(_ file: Int) -> Segment {
        let bundle = file % bundles
        let ref = ChunkRef(
            id: .numbered(UInt64(bundle)), epoch: EpochID(0), contentKey: Bytes32(), plainSize: bundleSize,
            sealedSize: 288 + bundle)
        return Segment(
            fileOffset: 0, length: size, chunk: ref, chunkOffset: file / bundles * size,
            digest: SHA256.tree(content(file)))
    }

    func open(_ ref: ChunkRef) -> OpenedChunk {
        let members = stride(from: ref.sealedSize - 288, to: files.count, by: bundles)
        return OpenedChunk(payload: members.flatMap(content), range: 0..<bundleSize)
    }

    /// The folder and its files, ten records to a part.
    func parts() throws -> [[ManifestRecord]] {
        var records = [ManifestRecord.directory(try treePath("d"), Self.attributes)]
        for file in files {
            records.append(.file(try treePath(name(file)), Self.attributes, size: Int64(size), [segment(file)]))
        }
        return records.pages(of: 10).map { Array($0) }
    }
}

private func treePath(_ text: String) throws -> TreePath { try #require(TreePath(Array(text.utf8))) }

@Suite(.virtualTime, .timeLimit(.minutes(10))) struct SliceCacheTests {
    private let scattered = Scattered(bundles: 20, filesPerBundle: 10, size: 30)

    // MARK: The cache

    /// Takes the segments in order, except those that are there already.
    private func take(
        _ segments: [Segment], capacity: Int, isThere: (Int) -> Bool = { _ in false }
    ) -> (fetches: Int, peak: Int) {
        var cache = SliceCache(capacity: capacity)
        for segment in segments { cache.expect(segment) }
        var (fetches, peak) = (0, 0)
        for (number, segment) in segments.enumerated() {
            cache.begin(1)
            if !isThere(number), cache.take(segment).order != nil { fetches += 1 }
            peak = max(peak, cache.keptBytes)
        }
        cache.begin(0)
        #expect(cache.keptBytes == 0)
        return (fetches, peak)
    }

    /// Dropping the slices that were kept longest, or keeping no new ones, would take far more fetches.
    @Test(arguments: [(30, 80), (50, 60), (100, 20)]) func slicesThatAreNeededLastGiveWay(percent: Int, most: Int) {
        let files = Scattered(bundles: 20, filesPerBundle: 28, size: 30_000)
        let refs = (0..<20).map { files.segment($0).chunk }
        let segments = files.files.map {
            Segment(
                fileOffset: 0, length: 30_000, chunk: refs[$0 % 20], chunkOffset: $0 / 20 * 30_000, digest: Bytes32())
        }
        let capacity = 20 * files.bundleSize * percent / 100
        let taken = take(segments, capacity: capacity)
        #expect(taken.peak <= capacity)
        #expect(taken.fetches <= most)
    }

    @Test func equalFilesShareOneSlice() {
        let taken = take([Segment](repeating: scattered.segment(0), count: 100), capacity: 30)
        #expect(taken.fetches == 1 && taken.peak == 30)
    }

    @Test func slicesOfFilesThatWereThereAreDropped() {
        #expect(take(scattered.segments, capacity: 1 << 20) { $0 % 20 > 2 || $0 > 100 }.fetches == 3)
    }

    @Test func aSliceKeepsOnlyItsOwnBytesAndFailsAlone() async throws {
        let (inside, beyond) = (ChunkSlice(offset: 30, length: 30), ChunkSlice(offset: 290, length: 30))
        let ref = scattered.segment(0).chunk
        ChunkOrder(ref, for: [beyond, inside]).deliver(.success(scattered.open(ref)))
        #expect(try await inside.content.value().storage == scattered.content(20))
        await #expect(throws: ManifestError.damaged) { try await beyond.content.value() }
    }

    @Test func readingAheadEndsAtEachLimit() {
        let (count, size) = (ReadAhead<Int>.countMax, ReadAhead<Int>.sizeMax)
        for (entries, size, segments) in [(count, 0, 0), (1, size, 0), (1, 0, count)] {
            var ahead = ReadAhead<Int>(capacity: 0)
            ahead.append(
                1, entries: entries, size: size, needing: Array(repeating: scattered.segment(0), count: segments))
            #expect(ahead.isFull)
            #expect(ahead.next() == 1)
            #expect(!ahead.isFull)
        }
    }

    // MARK: A restore

    /// Returns the number of fetches. The gate has room for one bundle, so a slice that held room in the cache would hang it.
    private func restore(
        _ parts: [[ManifestRecord]], into tree: InMemoryTree, cacheSize: Int = 1 << 20, lacking lost: ChunkRef? = nil
    ) async throws -> Int {
        let target = tree.restoring(into: "/out")
        let writer = RestoreWriter(
            target: target, progress: ProgressMeter(RestoreProgress(), time: TestTime(), tell: { _ in }),
            remarks: RestoreRemarks(namedMax: 0, note: { _ in }))
        let fetches = WorkQueue<AwaitedSlice.Fetch>()
        let reader = RestoreReader(
            selection: [.base], isCounted: true, target: target, gate: ByteGate(capacity: scattered.bundleSize),
            cacheSize: cacheSize, fetches: fetches, writer: writer
        ) { _ in throw ManifestError.damaged }
        async let written: Void = writer.work()
        async let fetched = serve(fetches, lacking: lost)
        try await reader.begin()
        for part in parts { try await reader.read(part) }
        try await reader.finish()
        fetches.close()
        writer.close()
        try await written
        return await fetched
    }

    private func serve(_ fetches: WorkQueue<AwaitedSlice.Fetch>, lacking lost: ChunkRef?) async -> Int {
        var count = 0
        while let order = await fetches.take().first?.order {
            count += 1
            order.deliver(order.ref == lost ? .failure(SealError.wrongBytes) : .success(scattered.open(order.ref)))
        }
        return count
    }

    private func whole(in tree: InMemoryTree) -> [Int] {
        scattered.files.filter { tree.content(of: "/out/\(scattered.name($0))") == scattered.content($0) }
    }

    @Test(arguments: [(1 << 20, 20), (3000, 40), (0, 200)])
    func aRestoreFetchesAScatteredBundleOnceIfItsSlicesFit(cacheSize: Int, fetches: Int) async throws {
        let tree = InMemoryTree()
        let link = ManifestRecord.hardLink(try treePath("d/link"), original: try treePath(scattered.name(199)))
        #expect(try await restore(scattered.parts() + [[link]], into: tree, cacheSize: cacheSize) == fetches)
        #expect(whole(in: tree) == Array(scattered.files))
        let made = tree.sketch("/out")
        #expect(made["d"]?.attributes == Scattered.attributes)
        #expect(made["d/link"]?.linkedTo != nil || made[scattered.name(199)]?.linkedTo != nil)
    }

    @Test func aLostBundleIsAskedForOnceAndTheNextRestoreFetchesNothingElse() async throws {
        let tree = InMemoryTree()
        #expect(try await restore(scattered.parts(), into: tree, lacking: scattered.segment(3).chunk) == 20)
        #expect(whole(in: tree) == scattered.files.filter { $0 % 20 != 3 })
        #expect(try await restore(scattered.parts(), into: tree) == 1)
        #expect(whole(in: tree) == Array(scattered.files))
    }

    @Test func anUnreadablePartOfTheManifestHoldsBackNoEarlierFile() async throws {
        let target = InMemoryTree().restoring(into: "/out")
        let writer = RestoreWriter(
            target: target, progress: ProgressMeter(RestoreProgress(), time: TestTime(), tell: { _ in }),
            remarks: RestoreRemarks(namedMax: 0, note: { _ in }))
        let fetches = WorkQueue<AwaitedSlice.Fetch>()
        let reader = RestoreReader(
            selection: [.base], isCounted: true, target: target, gate: ByteGate(capacity: 1 << 20), cacheSize: 1 << 20,
            fetches: fetches, writer: writer
        ) { _ in throw ManifestError.damaged }
        try await reader.begin()
        await #expect(throws: ManifestError.damaged) {
            try await reader.catchingUp {
                try await reader.read(scattered.parts()[0])
                throw ManifestError.damaged
            }
        }
        fetches.close()
        #expect(await serve(fetches, lacking: nil) == 9)
    }

    // MARK: Pages, as for dump and zip

    /// The content of each file that the pages have, by as many readers as take turns.
    private func pages(
        readers: Int = 1, lastReadablePart: Int = .max, loading load: @escaping ContentsReading.Load
    ) async throws -> (contents: [[UInt8]], failure: (any Error)?) {
        let parts = try scattered.parts().map { records in
            var writer = WireWriter()
            for record in records { record.write(to: &writer) }
            return try ManifestPart(writer.bytes)
        }
        let index = ManifestIndex(
            parts: parts.count,
            part: {
                guard $0 <= lastReadablePart else { throw ManifestError.damaged }
                return parts[$0]
            }, firstPath: { try parts[$0].firstPath() })
        let readings = ContentsReadings(capacity: 1 << 20, time: TestTime())
        var positions = [ContentsPage.Position?](repeating: nil, count: readers)
        var contents: [[UInt8]] = []
        repeat {
            for reader in 0..<readers {
                do {
                    let page = try await readings.page(
                        of: try treePath("d"), in: index, named: .numbered(UInt64(reader)), from: positions[reader],
                        loading: load)
                    for case .data(_, let bytes) in page.items where reader == 0 { contents.append(Array(bytes)) }
                    positions[reader] = page.next
                } catch { return (contents, error) }
            }
        } while positions[0] != nil
        return (contents, nil)
    }

    @Test(arguments: [1, 3]) func pagesFetchAScatteredBundleOnce(readers: Int) async throws {
        let fetches = Shared(0)
        let read = try await pages(readers: readers) { ref in
            fetches.withLock { $0 += 1 }
            return scattered.open(ref)
        }
        #expect(read.failure == nil && read.contents == scattered.files.map(scattered.content))
        #expect(fetches.value == 20 * readers)
    }

    @Test func aFetchAheadThatFailedIsRepeatedByItsPage() async throws {
        let hasFailed = Shared(false)
        let read = try await pages { ref in
            guard ref == scattered.segment(14).chunk, !hasFailed.value else { return scattered.open(ref) }
            hasFailed.withLock { $0 = true }
            throw SealError.wrongBytes
        }
        #expect(hasFailed.value && read.failure == nil && read.contents == scattered.files.map(scattered.content))
    }

    @Test func pagesFailOnlyWhereTheManifestDoes() async throws {
        let read = try await pages(lastReadablePart: 9) { scattered.open($0) }
        #expect(read.failure as? ManifestError == .damaged)
        #expect(read.contents == (0..<96).map(scattered.content))
    }
}
