import Glibc
import QuloudCore
import QuloudOwner
import QuloudSystem
import QuloudTestKit
import Testing

/// Compares with what git itself makes of the same patterns.
@Suite(.enabled(if: system("git --version >/dev/null 2>&1") == 0, "there is no git"))
struct ExcludeRulesGitTests {
    private static let names = ["a", "b", "ab", "foo", "bar", "a.o", "fo o", "[x]", "!k", "-", "B", "a\\b", "xé"]
    private static let pieces = [
        "a", "b", "foo", "bar", ".o", "o", "*", "*", "?", "**", "**/", "/**", "/", "/", "[ab]", "[!a]", "[^b-f]",
        "[a-f]",
        "[[:alpha:]]", "[[:punct:]x]", "[]-a]", "[\\]]", "\\", "\\ ", " ", "]", "-", "[", "[x", "!", "B", "***",
    ]
    private static let wellKnown = [
        ["node_modules", "*.o"], ["/a"], ["a/b"], ["a/"], ["**/foo"], ["a/**"], ["a/**/b"], ["*", "!a/", "!a/b"],
        ["foo/*", "!foo/bar"], ["a", "!a/b"], ["*.[oa]"], ["\\!k"], ["[!a-z]*"], ["foo**/bar"], ["foo**"], ["/**/b"],
        ["/"], ["//"], ["a//b"], ["**"], ["/*"], ["!a"], ["a/b/"], ["*/b"], ["?"], ["**/"], ["a\\"], ["[a"], ["xé"],
        ["x??"],
    ]

    @Test func patternsMeanWhatGitMakesOfThem() async throws {
        try await TestFolder.with { folder in
            let paths = try Self.makeTree(folder)
            #expect(system("git -C \(folder.text) -c init.defaultBranch=x init -q") == 0)
            var random = SplitMix(15)
            for round in 0..<(Self.wellKnown.count + 150) {
                let patterns =
                    round < Self.wellKnown.count
                    ? Self.wellKnown[round]
                    : (0..<Int.random(in: 1...4, using: &random)).map { _ in Self.pattern(&random) }
                let theirs = try Self.ignoredByGit(paths, patterns, in: folder)
                let ours = Self.leftOut(paths, patterns)
                #expect(ours == theirs, "\(patterns): \(ours.symmetricDifference(theirs).sorted())")
            }
        }
    }

    private static func pattern(_ random: inout SplitMix) -> String {
        let text = (0..<Int.random(in: 1...5, using: &random)).map { _ in pieces.randomElement(using: &random) ?? "" }
        return (Int.random(in: 0..<4, using: &random) == 0 ? "!" : "") + text.joined()
    }

    /// Two levels of folders, and files in each. By path: whether it is a directory.
    private static func makeTree(_ folder: TestFolder) throws -> [(path: String, isDirectory: Bool)] {
        var paths: [(String, Bool)] = []
        func fill(_ folder: TestFolder, _ prefix: String, _ depth: Int) throws {
            for (number, name) in names.enumerated() {
                let isDirectory = depth > 0 && number % 2 == 0
                paths.append((prefix + name, isDirectory))
                if isDirectory {
                    try fill(try folder.folder(name), prefix + name + "/", depth - 1)
                } else {
                    try folder.file(name)
                }
            }
        }
        try fill(folder, "", 2)
        return paths
    }

    private static func leftOut(_ paths: [(path: String, isDirectory: Bool)], _ patterns: [String]) -> Set<String> {
        let rules = ExcludeRules(patterns.map { ExcludePattern(Array($0.utf8)) })
        let root = Array("/root/of it".utf8)
        var out: Set<String> = []
        // Folders come before what is in them.
        for (path, isDirectory) in paths {
            let parent = path.split(separator: "/").dropLast().joined(separator: "/")
            let system = root + [UInt8(ascii: "/")] + Array(path.utf8)
            let verdict = rules.verdict(on: system, in: root, isDirectory: isDirectory).verdict
            if out.contains(parent) || verdict == .leaveOut { out.insert(path) }
        }
        return out
    }

    private static func ignoredByGit(
        _ paths: [(path: String, isDirectory: Bool)], _ patterns: [String], in folder: TestFolder
    ) throws -> Set<String> {
        try folder.file(".git/info/exclude", patterns.joined(separator: "\n") + "\n")
        try folder.file(".git/paths", paths.map { $0.path + "\0" }.joined())
        let git = "cd \(folder.text) && git -c core.excludesFile=/dev/null check-ignore --no-index --stdin -z"
        let status = system("\(git) <.git/paths >.git/ignored") >> 8
        #expect(status == 0 || status == 1)
        return Set(try folder.content(".git/ignored").split(separator: "\0").map(String.init))
    }
}

extension TestFolder {
    fileprivate var text: String { String(decoding: path, as: UTF8.self) }
}
