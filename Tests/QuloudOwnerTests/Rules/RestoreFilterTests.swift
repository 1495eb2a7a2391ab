import QuloudCore
import Testing

@testable import QuloudOwner

@Suite struct RestoreFilterTests {
    private static let files = ["a.jpg", "docs/b.txt", "docs/old/c.jpg", "mail/docs/old/d.txt"]

    private func path(_ text: String) throws -> TreePath { try #require(TreePath(Array(text.utf8))) }

    private func filter(_ includes: [String], _ excludes: [String]) throws -> RestoreFilter {
        try RestoreFilter(includes: includes.map { RawText($0) }, excludes: excludes.map { RawText($0) })
    }

    /// The expected files are given by their place in `files`.
    @Test(
        arguments: [
            ([], [], [0, 1, 2, 3]), (["*.jpg"], [], [0, 2]), (["docs"], [], [1, 2, 3]), (["docs/"], [], [1, 2, 3]),
            (["/docs"], [], [1, 2]), (["docs/old"], [], [2, 3]), (["doc"], [], []), (["a.*", "mail"], [], [0, 3]),
            ([], ["old"], [0, 1]), (["*.jpg"], ["docs"], [0]),
        ] as [([String], [String], [Int])])
    func patternsChooseFilesAndWholeFolders(includes: [String], excludes: [String], expected: [Int]) throws {
        let chosen = try filter(includes, excludes)
        let taken = try Self.files.indices.filter { chosen.matches(try path(Self.files[$0])) }
        #expect(taken == expected)
    }

    @Test func aFinalSlashMatchesOnlyFolders() throws {
        let (chosen, cache) = (try filter([], ["cache/"]), try path("docs/cache"))
        #expect(chosen.matches(cache) && !chosen.matches(cache, isFolder: true))
        #expect(!chosen.matches(try path("docs/cache/a")))
    }

    @Test func onlyTheFoldersAboveAMatchLeadToIt() throws {
        var chosen = try filter(["*.jpg"], [])
        chosen.lead(to: try path("docs/old/c.jpg"))
        let leading = try ["docs", "docs/old", "docs/new", "mail"].filter { chosen.leads(through: try path($0)) }
        #expect(leading == ["docs", "docs/old"])
    }

    @Test(arguments: ["", "[a", "a\\", "!a.jpg"])
    func anInvalidPatternIsRefused(text: String) {
        let failure = #expect(throws: Failure.self) { try filter([text], []) }
        #expect(failure?.kind == .usage)
    }
}
