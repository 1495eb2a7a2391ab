import QuloudCrypto
import Testing

@testable import QuloudCore
@testable import QuloudSharing

@Suite struct ShareSelectionTests {
    private func path(_ text: String) throws -> TreePath { try #require(TreePath(Array(text.utf8))) }
    private let attributes = EntryAttributes(mode: 0o755, user: 0, group: 0, modifiedSeconds: 0, modifiedNanoseconds: 0)

    @Test func foldersAboveStayHidden() throws {
        let selection = ShareSelection([try path("home/ada/Photos/2026"), try path("home/ada/letters/mia.txt")])
        let (top, inside, shown) = (try path("home/ada"), try path("home/ada/Photos/2026/a"), try path("Photos/2026/a"))
        #expect(selection.top == top)
        #expect(selection.shown(inside) == shown)
        #expect(selection.shown(top) == nil && selection.shown(top.parent) == nil)
        func shows(_ text: String) throws -> Bool { selection.shows(.directory(try path(text), attributes)) }
        #expect(try shows("home/ada/Photos") && shows("home/ada/letters") && shows("home/ada/Photos/2026/x"))
        #expect(try !shows("home") && !shows("home/ada") && !shows("home/ada/Photos/2025") && !shows("home/bob"))
        let file = ManifestRecord.file(try path("home/ada/letters/notary.txt"), attributes, size: 0, [])
        #expect(!selection.shows(file))
    }

    @Test func whatLiesInAnotherIsNamedOnce() throws {
        let (inner, outer, other) = (try path("a/b/c"), try path("a/b"), try path("a/bc"))
        let selection = ShareSelection([inner, outer, other])
        #expect(selection.paths == [outer, other])
        #expect(selection.top == outer.parent)
        let file = try path("file")
        #expect(ShareSelection([file]).top == .base)
        #expect(ShareSelection([file]).shown(file) == file)
    }

    /// The names sort differently by bytes and in walk order.
    @Test func everySelectionShowsItsPathsAndTheFoldersAboveThem() throws {
        let all = try ["a", "a/b", "a/b/c", "a/b c", "a/b c/d", "a b", "a b/c", "a.b", "b/a"].map(path)
        for choice in 1..<1 << all.count {
            let chosen = all.indices.filter { choice >> $0 & 1 == 1 }.map { all[$0] }
            let selection = ShareSelection(chosen)
            for path in all {
                let isInside = chosen.contains { $0.contains(path) }
                let isAbove = chosen.contains(where: path.contains) && !path.contains(selection.top)
                #expect(selection.contains(path) == isInside)
                #expect(selection.shows(.directory(path, attributes)) == (isInside || isAbove))
            }
        }
    }

    /// Whatever is asked for in whatever order: whole means every byte.
    @Test func aChunkIsWholeWhenEveryByteIsCovered() {
        var random = SplitMix(seed: 7)
        for _ in 0..<2000 {
            let size = Int.random(in: 1...12, using: &random)
            var (coverage, bytes) = (ChunkCoverage(), Set<Int>())
            for _ in 0..<Int.random(in: 0...6, using: &random) {
                let start = Int.random(in: 0..<size, using: &random)
                let range = start..<Int.random(in: start + 1...size, using: &random)
                coverage.add(range)
                bytes.formUnion(range)
                #expect(coverage.isWhole(size) == (bytes.count == size))
            }
        }
    }
}

private struct SplitMix: RandomNumberGenerator {
    private var state: UInt64
    init(seed: UInt64) { state = seed }
    mutating func next() -> UInt64 {
        state &+= 0x9e37_79b9_7f4a_7c15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xbf58_476d_1ce4_e5b9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
        return mixed ^ (mixed >> 31)
    }
}
