import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite(.virtualTime, .timeLimit(.minutes(10))) struct RestoreWriterTests {
    private let tree = InMemoryTree()
    private let gate = ByteGate(capacity: 1 << 20)
    private let attributes = EntryAttributes(mode: 0o750, user: 1, group: 2, modifiedSeconds: 7, modifiedNanoseconds: 8)

    private func chunk(size: Int) async throws -> AwaitedSlice {
        try await AwaitedSlice(ChunkSlice(offset: 0, length: size), size: size, in: gate)
    }

    private func whole(_ chunk: AwaitedSlice) -> Segment {
        let size = chunk.slice.length
        let ref = ChunkRef(id: .numbered(1), epoch: EpochID(0), contentKey: Bytes32(), plainSize: size, sealedSize: 288)
        return Segment(fileOffset: 0, length: size, chunk: ref, chunkOffset: 0, digest: Bytes32())
    }

    private func path(_ text: String) throws -> TreePath { try #require(TreePath(Array(text.utf8))) }

    private func small(_ text: String) throws -> RestoreStep { .small(try path(text), attributes, size: 0, []) }

    private var names: Set<String> { Set(tree.sketch("/out").keys) }

    private func writer(on target: any RestoreTree) -> RestoreWriter {
        let progress = ProgressMeter(RestoreProgress(), time: TestTime(), tell: { _ in })
        return RestoreWriter(
            target: target, progress: progress, remarks: RestoreRemarks(namedMax: .max, note: { _ in }))
    }

    /// - Parameter body: what is to happen while the steps are carried out.
    private func carryOut(
        _ steps: [RestoreStep], in directories: [String] = [], on target: (any RestoreTree)? = nil,
        while body: () async throws -> Void = {}
    ) async throws {
        let writer = writer(on: target ?? tree.restoring(into: "/out"))
        for directory in directories { _ = try await writer.makeDirectory(path(directory), isReset: false) }
        async let working: Void = writer.work()
        for step in steps { try await writer.take(step) }
        writer.close()
        try await body()
        try await working
    }

    private func wait(for name: String) async throws {
        while !names.contains(name) { try await TestTime.pause(for: .milliseconds(2)) }
    }

    /// Thousands of steps are read ahead; paths, link targets and extended attributes have up to 64 KiB each.
    @Test func whatAStepHoldsTakesRoom() throws {
        let long = [UInt8](repeating: UInt8(ascii: "a"), count: 65_536)
        var rich = attributes
        rich.xattrs = [ExtendedAttribute(name: Array("user.a".utf8), value: long)]
        let deep = [[UInt8]](repeating: Array(long.prefix(255)), count: 256).joined(separator: [UInt8(ascii: "/")])
        let (path, far) = (try path("a"), try #require(TreePath(Array(deep))))
        for step: RestoreStep in [
            .finishDirectory(path, .made, rich), .symlink(path, rich, target: []), .small(path, rich, size: 0, []),
            .begin(path, rich, size: 0, part: nil), .symlink(path, attributes, target: long), .attributes(path, rich),
            .hardLink(path, original: far), .hardLink(far, original: path), .small(far, attributes, size: 0, []),
        ] { #expect(step.footprint > 65_000) }
    }

    @Test func aLargeFileThatWaitsForAChunkHoldsUpOnlyWhatComesAfterIt() async throws {
        let chunk = try await chunk(size: 3)
        let steps: [RestoreStep] = [
            .begin(try path("d/large"), attributes, size: 3, part: nil), .write(whole(chunk), chunk), .end,
            try small("d/small"), .finishDirectory(try path("d"), .made, attributes), try small("e/small"),
            .finishDirectory(try path("e"), .made, attributes),
            .hardLink(try path("link"), original: try path("d/large")),
        ]
        try await carryOut(steps, in: ["d", "e"]) {
            try await wait(for: "e/small")
            #expect(names == ["d", "d/small", "e", "e/small"])
            #expect(tree.sketch("/out")["d"]?.attributes != attributes, "finished before what is in it")
            chunk.slice.content.fulfil(.success(.init(storage: [1, 2, 3], range: 0..<3)))
        }
        let made = tree.sketch("/out")
        #expect(made["d/large"]?.content == [1, 2, 3])
        #expect(made["d"]?.attributes == attributes && made["e"]?.attributes == attributes)
        #expect(made["link"]?.linkedTo == "d/large" || made["d/large"]?.linkedTo == "link")
    }

    @Test func smallFilesThatWaitForAChunkDoNotHoldUpLargeOnes() async throws {
        let (late, early) = (try await chunk(size: 1), try await chunk(size: 2))
        let steps: [RestoreStep] = [
            .small(try path("small"), attributes, size: 1, [(whole(late), late)]),
            .begin(try path("large"), attributes, size: 2, part: nil), .write(whole(early), early), .end,
        ]
        try await carryOut(steps) {
            early.slice.content.fulfil(.success(.init(storage: [1, 2], range: 0..<2)))
            try await wait(for: "large")
            #expect(names == ["large"])
            late.slice.content.fulfil(.success(.init(storage: [9], range: 0..<1)))
        }
        #expect(names == ["small", "large"])
    }

    /// Each step gives its room back, whichever way it went.
    @Test func moreStepsThanThereIsRoomForAreCarriedOut() async throws {
        let (folder, link) = (try path("d"), try path("d/link"))
        let round: [RestoreStep] = [
            .symlink(link, attributes, target: [1]), .end, .finishDirectory(folder, .made, attributes),
        ]
        try await carryOut((0..<5000).flatMap { _ in round }, in: ["d"])
        #expect(names == ["d", "d/link"])
    }

    /// One lane fails while the other waits for a chunk that never comes.
    @Test func aFullDiskEndsAllLanes() async throws {
        let chunk = try await chunk(size: 3)
        let steps: [RestoreStep] = [
            .begin(try path("large"), attributes, size: 3, part: nil), .write(whole(chunk), chunk), .end,
            try small("small"),
            .finishDirectory(.base, .made, attributes),
        ]
        await #expect(throws: RestoreStopped.self) {
            try await carryOut(
                steps, on: HookedTree(tree: tree.restoring(into: "/out"), refusal: TreeError(.full, "write: no space")))
        }
    }

    @Test func aCancelledRestoreDoesNotWaitForItsChunks() async throws {
        let chunk = try await chunk(size: 3)
        let steps: [RestoreStep] = [
            .begin(try path("large"), attributes, size: 3, part: nil), .write(whole(chunk), chunk), .end,
            .finishDirectory(.base, .made, attributes),
        ]
        let restoring = Task { try await carryOut(steps) }
        try await TestTime.pause(for: .milliseconds(20))
        restoring.cancel()
        await #expect(throws: CancellationError.self) { try await restoring.value }
    }

    /// The original of the link was not selected, so the link gets the content in a second pass.
    @Test func aDirectoryIsFinishedAfterLinksWhoseOriginalsComeLater() async throws {
        let log = HookedTree(tree: tree.restoring(into: "/out"))
        let writer = writer(on: log)
        let reader = RestoreReader(
            selection: [try path("b")], isCounted: true, target: log, gate: gate, cacheSize: 0,
            fetches: WorkQueue(),
            writer: writer
        ) { _ in throw ManifestError.damaged }
        try await reader.begin()
        let original = try path("a/x")
        try await reader.read([
            .directory(try path("b"), attributes), .directory(try path("b/c"), attributes),
            .hardLink(try path("b/c/y"), original: original), .directory(try path("b/d"), attributes),
        ])
        try await reader.finish()
        let orphans = await reader.orphanLinks
        try await reader.readOriginals([.file(original, attributes, size: 0, [])], wanted: orphans)
        try await reader.finishOriginals()
        writer.close()
        try await writer.work()
        #expect(log.entries.value.filter { $0 != "finish b/d" } == ["make b/c/y", "finish b/c", "finish b"])
    }

    @Test func aSharedLinkThatGetsTheContentGetsNoRights() async throws {
        let target = tree.restoring(into: "/out")
        let writer = writer(on: target)
        let (link, original) = (try path("link"), try path("original"))
        let reader = RestoreReader(
            selection: [link], isCounted: true, target: target, gate: gate, cacheSize: 0, fetches: WorkQueue(),
            writer: writer
        ) { _ in throw ManifestError.damaged }
        var rights = attributes
        rights.mode = 0o4755
        try await reader.begin(isGuest: true)
        try await reader.readOriginals([.file(original, rights, size: 0, [])], wanted: [original: [link]])
        try await reader.finishOriginals()
        writer.close()
        try await writer.work()
        #expect(tree.sketch("/out")["link"]?.attributes.mode == 0o755)
    }
}

/// Tells in which order small files are made and directories finished, and may refuse small files.
private struct HookedTree: RestoreTree {
    let tree: InMemoryRestoreTree
    var refusal: TreeError?
    let entries = Shared<[String]>([])

    var overwrites: Bool { tree.overwrites }
    func makeDirectory(_ path: TreePath, isReset: Bool) async throws(TreeError) -> DirectoryOrigin {
        try await tree.makeDirectory(path, isReset: isReset)
    }
    func look(at path: TreePath) async throws(TreeError) -> FoundEntry? { try await tree.look(at: path) }
    func part(of path: TreePath) async -> (any SourceFile)? { await tree.part(of: path) }
    func makeSymlink(
        _ path: TreePath, target: [UInt8], attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        try await tree.makeSymlink(path, target: target, attributes: attributes)
    }
    func makeSpecial(
        _ path: TreePath, _ special: SpecialFile, attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        try await tree.makeSpecial(path, special, attributes: attributes)
    }
    func makeHardLink(_ path: TreePath, to original: TreePath) async throws(TreeError) -> [String] {
        try await tree.makeHardLink(path, to: original)
    }
    func makeFile(
        _ path: TreePath, size: Int64, continuing part: (any SourceFile)?
    ) async throws(TreeError) -> any RestoreFile {
        try await tree.makeFile(path, size: size, continuing: part)
    }
    func makeFiles(_ files: [SmallFile]) async -> [Result<[String], TreeError>] {
        if let refusal { return files.map { _ in .failure(refusal) } }
        entries.withLock { entries in entries += files.map { "make \($0.path)" } }
        return await tree.makeFiles(files)
    }
    func setAttributes(_ attributes: EntryAttributes, of path: TreePath) async throws(TreeError) -> [String] {
        try await tree.setAttributes(attributes, of: path)
    }
    func setAsideLogs(of path: TreePath) async -> [String] { await tree.setAsideLogs(of: path) }
    func finishDirectory(
        _ path: TreePath, origin: DirectoryOrigin, attributes: EntryAttributes?
    ) async throws(TreeError) -> [String] {
        entries.withLock { $0.append("finish \(path)") }
        return try await tree.finishDirectory(path, origin: origin, attributes: attributes)
    }
    func sync() async throws(TreeError) {}
}
