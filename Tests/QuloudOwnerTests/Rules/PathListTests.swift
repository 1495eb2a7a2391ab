import QuloudCore
import QuloudOwner
import Testing

@Suite struct PathListTests {
    private static let texts = ["a", "a/b", "a/b/c.jpg", "ab", "folder/" + String(repeating: "n", count: 300), "z"]

    @Test func everyPathIsSeenInOrder() throws {
        let paths = try Self.texts.map { try #require(TreePath(Array($0.utf8))) }
        var seen: [String] = []
        let found = PathList.contains(PathList.encode(paths)) { path in
            seen.append(String(decoding: path, as: UTF8.self))
            return false
        }
        #expect(found == false && seen == Self.texts)
        #expect(PathList.contains(PathList.encode(paths)) { $0.elementsEqual("ab".utf8) } == true)
        #expect(PathList.contains([]) { _ in true } == false)
    }

    /// Of a damaged catalog nothing is concluded.
    @Test(arguments: [[1, 1, 65], [0], [0, 200], [0, 5, 65], [255, 255, 255, 255, 1]] as [[UInt8]])
    func whatIsNoListIsNone(bytes: [UInt8]) { #expect(PathList.contains(bytes) { _ in false } == nil) }

    /// Names are looked for anywhere, paths with a slash as a whole.
    @Test func patternsAreOfNamesOrOfPaths() throws {
        let name = try #require(SearchPattern(Array("*.jpg".utf8)))
        let path = try #require(SearchPattern(Array("/a/**/c.*".utf8)))
        let target = Array("a/b/c.jpg".utf8)
        #expect(name.matches(target[...]) && path.matches(target[...]))
        #expect(!name.matches(Array("a.jpg/b".utf8)[...]) && !path.matches(Array("b/c.jpg".utf8)[...]))
    }
}
