import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct SourceRuleTests {
    private func stamp(device: UInt64 = 1, size: Int64 = 3, nanoseconds: UInt32) -> FileStamp {
        FileStamp(
            device: device, inode: 2, size: size, modifiedSeconds: 9, modifiedNanoseconds: nanoseconds,
            changedSeconds: 9,
            changedNanoseconds: nanoseconds, links: 1)
    }

    private func volume(_ identity: UInt64?, isImage: Bool = false) -> SourceVolume {
        SourceVolume(identity: identity, isImage: isImage, hasTrueSizes: true)
    }

    @Test(arguments: [(false, UInt32(0)), (true, 0), (true, 5)])
    func aStampThatCanRecurCountsOnlyOnTheSameVolume(isImage: Bool, nanoseconds: UInt32) {
        let (first, now) = (volume(100, isImage: isImage), stamp(nanoseconds: nanoseconds))
        let remembered = first.remembering(now)
        #expect(first.isUnchanged(stamp(device: 7, nanoseconds: nanoseconds), since: remembered))
        #expect(!volume(200, isImage: isImage).isUnchanged(now, since: remembered), "other-image-trusted")
        let nameless = volume(nil, isImage: isImage)
        #expect(!nameless.isUnchanged(now, since: nameless.remembering(now)))
    }

    @Test func anExactChangeTimeCountsOnAnyVolume() {
        let remembered = volume(100).remembering(stamp(nanoseconds: 5))
        #expect(volume(200).isUnchanged(stamp(device: 7, nanoseconds: 5), since: remembered))
    }

    @Test func anEmptyFileIsUnchangedOnlyWhereSizesAreTrue() {
        let empty = stamp(size: 0, nanoseconds: 5)
        #expect(volume(1).isUnchanged(empty, since: empty) && !SourceVolume.unknown.isUnchanged(empty, since: empty))
    }

    @Test func anExcludeFileIsReadAsGitReadsIt() throws {
        let text = "\u{FEFF}first\r\n# note\r\n\r\n  \r\na\rb\r\r\nlast\r"
        #expect(try ExcludeFile.patterns(in: Array(text.utf8)) == ["first", "a\rb\r", "last"].map { Array($0.utf8) })
        #expect(try ExcludeFile.patterns(in: [0xff, 0xfe, 0x61, 0]) == [[0x61]])
        #expect(throws: ExcludeFile.Problem.notText) { try ExcludeFile.patterns(in: Array("first\0last\0".utf8)) }
        #expect(throws: ExcludeFile.Problem.tooLarge) {
            try ExcludeFile.patterns(in: [UInt8](repeating: 0x61, count: ExcludeFile.sizeMax + 1))
        }
    }

    @Test func aPathIsTriedOnlyAgainstPatternsThatResembleIt() {
        let sources = (0..<500).flatMap { ["/home/d\($0)/cache", "d\($0)/*.o", "**/e\($0)/f", "*.x\($0)", "n\($0)-*"] }
        let patterns = sources.map { ExcludePattern(Array($0.utf8)) }
        let index = PatternIndex(patterns)
        for path in ["d7/cache", "d8/a.o", "a/e9/f", "a.x10", "a/n11-b", "other"].map({ Array("/home/\($0)".utf8) }) {
            let matching = patterns.indices.filter { patterns[$0].matches(path, from: 6) }
            let candidates = index.candidates(for: path, from: 6)
            #expect(matching.allSatisfy(candidates.contains) && candidates.count <= 2)
        }
    }
}
