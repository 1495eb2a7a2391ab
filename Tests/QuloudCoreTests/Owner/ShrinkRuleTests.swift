import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct ShrinkRuleTests {
    private func root(_ files: Int, _ bytes: Int64, _ subfolders: [String: Int] = [:]) -> ShrinkRule.Contents {
        var contents = ShrinkRule.Contents(size: .init(files: files, bytes: bytes))
        for (name, files) in subfolders {
            contents.subfolders[Array(name.utf8)] = .init(files: files, bytes: Int64(files))
        }
        return contents
    }

    @Test func onlyADrasticChangeIsALoss() {
        #expect(ShrinkRule.loss(from: root(1, 5), to: root(0, 0)) != nil)
        #expect(ShrinkRule.loss(from: root(100, 1000), to: root(25, 900)) != nil)
        #expect(ShrinkRule.loss(from: root(1, 100 << 20), to: root(1, 1 << 20)) != nil)
        #expect(ShrinkRule.loss(from: root(100, 1000), to: root(26, 10)) == nil)
        #expect(ShrinkRule.loss(from: root(5, 1000), to: root(1, 1)) == nil)
        #expect(ShrinkRule.loss(from: root(0, 0), to: root(0, 0)) == nil)
    }

    @Test func anEmptiedSubfolderLooksLikeAMountPointAndADeletedOneDoesNot() {
        let before = root(100, 1000, ["disk": 40])
        #expect(ShrinkRule.loss(from: before, to: root(60, 600, ["disk": 0]))?.subfolder == Array("disk".utf8))
        #expect(ShrinkRule.loss(from: before, to: root(60, 600)) == nil)
    }

    @Test func aFileCutToNothingIsALoss() {
        #expect(ShrinkRule.loss(from: root(1, 900_000), to: root(1, 0)) != nil)
        #expect(ShrinkRule.loss(from: root(1, 0), to: root(1, 0)) == nil)
    }

    @Test func aMountPointNeedsNeitherManyFilesNorToBeQuiteEmpty() {
        func contents(_ files: Int, _ bytes: Int64) -> ShrinkRule.Contents {
            .init(
                size: .init(files: 100 + files, bytes: 50 << 20 + bytes),
                subfolders: [[1]: .init(files: files, bytes: bytes)])
        }
        #expect(ShrinkRule.loss(from: contents(60, 1 << 20), to: contents(1, 20))?.subfolder == [1])
        #expect(ShrinkRule.loss(from: contents(2, 90 << 20), to: contents(1, 0))?.subfolder == [1])
        // Sixty files packed into one archive, and an ordinary clean-up.
        #expect(ShrinkRule.loss(from: contents(60, 1 << 20), to: contents(1, 1 << 19)) == nil)
        #expect(ShrinkRule.loss(from: contents(60, 1 << 20), to: contents(4, 20)) == nil)
    }

    @Test func anUnreadableSubfolderIsALossWhateverItsSize() {
        let (before, after) = (root(100, 1000, ["tax": 1]), root(99, 999, ["tax": 0]))
        let unreadable: Set = [Array("tax".utf8)]
        #expect(ShrinkRule.loss(from: before, to: after) == nil)
        #expect(ShrinkRule.loss(since: [before, after], to: after, unreadable: unreadable)?.baseline == 0)
        #expect(ShrinkRule.loss(from: after, to: after, unreadable: unreadable) == nil)
    }

    @Test func theBaselineIsTheLastWholeSnapshot() {
        #expect(ShrinkRule.loss(since: [root(50, 50), root(0, 0)], to: root(0, 0))?.baseline == 0)
        #expect(ShrinkRule.loss(since: [root(100, 1), root(20, 1)], to: root(2, 1))?.baseline == 0)
        #expect(ShrinkRule.loss(since: [root(50, 50), root(60, 60)], to: root(0, 0))?.baseline == 1)
        #expect(ShrinkRule.loss(since: [root(50, 50), root(0, 0)], to: root(50, 50)) == nil)
    }
}
