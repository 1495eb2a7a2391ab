import QuloudOwner
import Testing

@testable import QuloudCore

/// What git's rules do not say; `ExcludeRulesGitTests` compares with git itself.
@Suite struct ExcludeRulesTests {
    private func rules(_ patterns: [String]) -> ExcludeRules {
        ExcludeRules(patterns.map { ExcludePattern(Array($0.utf8)) })
    }

    private func verdict(
        _ patterns: [String], _ path: String, in root: String = "/home/ada", isDirectory: Bool? = false
    ) -> ExcludeRules.Verdict {
        rules(patterns).verdict(on: Array(path.utf8), in: Array(root.utf8), isDirectory: isDirectory).verdict
    }

    @Test(arguments: [
        ("/build", "/home/ada/build"), ("src/build", "/home/ada/src/build"), ("*.tmp", "/home/ada/x/b.tmp"),
        ("/home/ada/x", "/home/ada/x"), ("/home/*/x", "/home/ada/x"), ("/home/ada/**/z", "/home/ada/x/y/z"),
        ("/**/z", "/home/ada/z"),
        ("node_modules", "/home/ada/a/node_modules"),
    ])
    func leavesOut(pattern: String, path: String) { #expect(verdict([pattern], path) == .leaveOut) }

    @Test(arguments: [
        ("/build", "/home/ada/src/build"), ("src/build", "/home/ada/x/src/build"), ("/ada/x", "/home/ada/x"),
        ("home/ada/x", "/home/ada/x"), ("/home/bob/x", "/home/ada/x"), ("", "/home/ada/x"), ("ada", "/home/ada/x"),
    ])
    func keeps(pattern: String, path: String) { #expect(verdict([pattern], path) == .keep) }

    @Test func whatIsForDirectoriesAloneMustKnow() {
        #expect(verdict(["cache/"], "/home/ada/cache", isDirectory: nil) == .ifDirectory)
        #expect(verdict(["cache/"], "/home/ada/cache", isDirectory: true) == .leaveOut)
        #expect(verdict(["cache/"], "/home/ada/cache", isDirectory: false) == .keep)
        #expect(verdict(["cache/"], "/home/ada/other", isDirectory: nil) == .keep)
        #expect(verdict(["cache/", "!cache"], "/home/ada/cache", isDirectory: nil) == .keep)
    }

    @Test func thePatternThatDecidesIsTold() {
        let found = rules(["*.o", "!a.o", "x"]).verdict(
            on: Array("/r/a.o".utf8), in: Array("/r".utf8), isDirectory: false)
        #expect(found.verdict == .keep && found.pattern == 1)
    }

    @Test func anAbsolutePatternLeadsThroughLinks() {
        for (source, path) in [
            ("/link/docs/*.o", "/real/docs/a.o"), ("/link/docs/*.o", "/home/ada/link/docs/a.o"),
            ("!/link/docs/*.o", "/real/docs/a.o"),
        ] {
            let pattern = ExcludePattern(Array(source.utf8))
            #expect(pattern.absoluteFolder == Array("/link/docs".utf8))
            let leading = pattern.leading(to: Array("/real/docs".utf8))
            let root = path.hasPrefix("/real") ? "/real" : "/home/ada"
            let found = ExcludeRules([leading]).verdict(
                on: Array(path.utf8), in: Array(root.utf8), isDirectory: false)
            #expect(found.pattern == 0, "\(source) \(path)")
        }
        #expect(ExcludePattern(Array("docs/x".utf8)).absoluteFolder == nil)
        #expect(ExcludePattern(Array("/x".utf8)).leading(to: []) == ExcludePattern(Array("/x".utf8)))
    }

    @Test func aPatternThatLeavesOutWhatIsNamedIsFound() {
        func found(_ pattern: String, _ named: String, isDirectory: Bool = true, all: [String] = []) -> Bool {
            let paths = (all + [named]).map { Array($0.utf8) }
            return rules([pattern]).pattern(leavingOut: Array(named.utf8), isDirectory: isDirectory, all: paths) != nil
        }
        #expect(found("ada", "/home/ada") && found("/home/ada", "/home/ada") && found("/home/a*/", "/home/ada"))
        #expect(found("*.o", "/home/a.o", isDirectory: false))
        #expect(
            found("src/keep", "/home/ada/src/keep", all: ["/home/ada"])
                && found("/src/*/", "/home/ada/src/keep", all: ["/home/ada"]))
        #expect(!found("/home", "/home/ada") && !found("src", "/home/ada/src/keep", all: ["/home/ada"]))
        #expect(!found("home", "/home/ada") && !found("ada/", "/home/ada", isDirectory: false))
        #expect(!found("src", "/home/ada/src/keep") && !found("/x", "/home/ada"))
    }

    @Test func namesNeedNotBeUTF8() {
        let name: [UInt8] = [0xFF, 0xFE] + Array(".bak".utf8)
        let path = Array("/r/".utf8) + name
        for pattern in [
            Array("*.bak".utf8), Array("??.bak".utf8), name,
            [UInt8(ascii: "["), 0xFE, UInt8(ascii: "-"), 0xFF, UInt8(ascii: "]")] + name.dropFirst(),
        ] {
            let found = ExcludeRules([ExcludePattern(pattern)]).verdict(
                on: path, in: Array("/r".utf8), isDirectory: false)
            #expect(found.verdict == .leaveOut)
        }
    }

    @Test func hostilePatternsTakeNoTime() {
        let pattern = String(repeating: "a*", count: 200) + "b"
        let name = String(repeating: "a", count: 4000)
        #expect(verdict([pattern], "/home/ada/\(name)") == .keep)
        #expect(verdict(["x/" + String(repeating: "**/a*", count: 100) + "b"], "/home/ada/x/\(name)") == .keep)
    }

    @Test(arguments: ["/srv", "/home/ada"])
    func theExampleOfGitignoreKeepsOneFolder(root: String) {
        let patterns = ["/*", "!/foo", "/foo/*", "!/foo/bar"]
        let named = Array(root.utf8)
        #expect(rules(patterns).pattern(leavingOut: named, isDirectory: true, all: [named]) == nil)
        for path in ["/foo", "/foo/bar", "/foo/bar/a"] { #expect(verdict(patterns, root + path, in: root) == .keep) }
        for path in ["/a", "/foo/a"] { #expect(verdict(patterns, root + path, in: root) == .leaveOut) }
    }

    @Test(arguments: ["B_cher", "B_ch*", "/a/B_cher", "a/B_cher", "/home/J_rgen/a/B_cher"])
    func composedAndDecomposedNamesMatchEachOther(pattern: String) {
        let spellings = ["\u{FC}", "u\u{308}"]
        for typed in spellings {
            let patterns = [pattern.replacing("_", with: typed)]
            for stored in spellings {
                let root = "/home/J\(stored)rgen"
                #expect(verdict(patterns, "\(root)/a/B\(stored)cher", in: root) == .leaveOut)
                #expect(verdict(patterns, "\(root)/a/Bucher", in: root) == .keep)
            }
        }
    }
}
