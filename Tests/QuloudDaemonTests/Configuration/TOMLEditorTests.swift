import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct TOMLEditorTests {
    private func edited(_ text: String, _ path: String, to value: String?) throws -> String {
        var editor = TOMLEditor(Array(text.utf8))
        try editor.set(path, to: value)
        return String(decoding: editor.bytes, as: UTF8.self)
    }

    @Test func commentsAroundAValueAreKept() throws {
        let text = "# top\n[owner] # header\n# above\n  quorum   = 3 # after\n# below\n"
        #expect(try edited(text, "owner.quorum", to: "2") == text.replacing("3", with: "2"))
        #expect(try edited(text, "owner.quorum", to: nil) == "# top\n[owner] # header\n# above\n# after\n# below\n")
    }

    @Test func aHashInAStringIsNoComment() throws {
        #expect(try edited("[node]\nlabel = 'a # b' # c\n", "node.label", to: "'d'") == "[node]\nlabel = 'd' # c\n")
    }

    @Test func commentsInsideAnArrayMoveAboveIt() throws {
        let text = "[owner]\nexcludes = [ # one\n  'a#b', # two\n  # three\n  'c',\n] # four\nquorum = 2\n"
        let expected = "[owner]\n# one\n# two\n# three\n# four\nexcludes = ['d']\nquorum = 2\n"
        #expect(try edited(text, "owner.excludes", to: "['d']") == expected)
        #expect(try edited(text, "owner.quorum", to: "1") == text.replacing("2", with: "1"))
    }

    @Test func linesInsideAStringAreNotKeys() throws {
        let text = "[[backup]]\nbefore = '''\n[owner]\nquorum = 1 # text\n'''\n"
        #expect(try edited(text, "backup[0].quorum", to: "4") == text + "quorum = 4\n")
        #expect(try edited(text, "backup[0].before", to: nil) == "[[backup]]\n")
    }

    @Test func windowsLineEndsAreKept() throws {
        let text = "[owner]\r\nquorum = 3 # why\r\n"
        #expect(try edited(text, "owner.quorum", to: "2") == "[owner]\r\nquorum = 2 # why\r\n")
        #expect(try edited(text, "node.label", to: "'a'") == text + "\r\n[node]\r\nlabel = 'a'\r\n")
    }

    @Test func aNewKeyGoesWhereItBelongs() throws {
        #expect(try edited("", "owner.quorum", to: "2") == "[owner]\nquorum = 2\n")
        #expect(try edited("[owner]\nlease = '9d'", "owner.quorum", to: "2") == "[owner]\nlease = '9d'\nquorum = 2\n")
        #expect(try edited("[owner]\n\n[node]\n", "owner.quorum", to: "2") == "[owner]\nquorum = 2\n\n[node]\n")
        let shown = "[owner]\n# Copies.\n#quorum = 3\n\n#[[backup]]\n#quorum = 0\n"
        #expect(try edited(shown, "owner.quorum", to: "2") == shown.replacing("#quorum = 3", with: "quorum = 2"))
    }

    @Test func removingAKeyThatIsNotThereChangesNothing() throws {
        let text = "[owner]\n#quorum = 3\n"
        #expect(try edited(text, "owner.quorum", to: nil) == text)
    }

    @Test(arguments: [
        ("daily", "1", "{ daily = 1, within = \"2d\" }"), ("last", "3", "{ daily = 7, within = \"2d\", last = 3 }"),
        ("daily", "", "{ within = \"2d\" }"),
    ])
    func anInlineTableStaysInline(key: String, value: String, table: String) throws {
        let text = "[[backup]]\nkeep = { daily = 7, within = '2d' } # policy\n"
        let result = try edited(text, "backup[0].keep.\(key)", to: value.isEmpty ? nil : value)
        #expect(result == "[[backup]]\nkeep = \(table) # policy\n")
    }

    @Test func dottedKeysStayDotted() throws {
        let text = "owner.quorum = 3\n[[backup]]\nkeep.daily = 7\n"
        #expect(try edited(text, "owner.quorum", to: "2") == text.replacing("3", with: "2"))
        #expect(try edited(text, "owner.lease", to: "'9d'") == text.replacing("3\n", with: "3\nowner.lease = '9d'\n"))
        #expect(try edited(text, "backup[0].keep.last", to: "1") == text + "keep.last = 1\n")
    }

    @Test func aTableBelowASetTakesItsOwnKeys() throws {
        let text = "[[backup]]\nname = 'a'\n[backup.keep]\ndaily = 7\n[[backup]]\nname = 'b'\n"
        #expect(try edited(text, "backup[0].keep.daily", to: "1") == text.replacing("7", with: "1"))
        #expect(try edited(text, "backup[0].keep.last", to: "1") == text.replacing("7\n", with: "7\nlast = 1\n"))
        #expect(try edited(text, "backup[0].quorum", to: "4") == text.replacing("'a'\n", with: "'a'\nquorum = 4\n"))
        #expect(try edited(text, "backup[1].keep.last", to: "1") == text + "keep.last = 1\n")
    }

    @Test func aValueReplacesATableOfRates() throws {
        let table = "[limits.up]\n'08:00-18:00' = '2 Mbit/s' # office\nelse = '20 Mbit/s'\n"
        #expect(try edited(table, "limits.up", to: "'none'") == "# office\n\n[limits]\nup = 'none'\n")
        #expect(
            try edited("[limits]\nnice = 5\n" + table, "limits.up", to: "'none'")
                == "[limits]\nnice = 5\nup = 'none'\n# office\n")
        #expect(try edited(table, "limits.nice", to: "5") == table + "\n[limits]\nnice = 5\n")
    }

    @Test func aSectionMayFollowItsOwnSubtable() throws {
        let text = "[limits.up]\nelse = '20 Mbit/s'\n[limits]\nnice = 5\n"
        #expect(try edited(text, "limits.nice", to: "7") == text.replacing("5", with: "7"))
    }

    @Test func theMiddleOfThreeSetsIsRemovedWithItsTables() throws {
        let (first, last) = ("[[backup]]\nname = 'a'\n", "\n# The last one.\n[[backup]]\nname = 'c'\n")
        let middle = "\n[[backup]]\nname = 'b'\n[backup.keep]\ndaily = 7\n"
        #expect(try edited(first + middle + last, "backup[1]", to: nil) == first + last)
    }

    @Test(arguments: [("backup[0].name", "'b'"), ("backup[0].quorum", "4"), ("backup[0]", "")])
    func anArrayOfInlineTablesIsRefusedUnchanged(path: String, value: String) {
        let bytes = Array("backup = [{ name = 'a', paths = '/a' }]\n".utf8)
        var editor = TOMLEditor(bytes)
        var isRefused = false
        do { try editor.set(path, to: value.isEmpty ? nil : value) } catch {
            isRefused = error is TOMLEditor.UnsupportedLayout
        }
        #expect(isRefused)
        #expect(editor.bytes == bytes)
    }

    // MARK: Random edits

    /// Every layout that the editor supports, with twelve numbered comments.
    private static let mixed = """
        # note 1.
        node.label = "a # b" # note 2.
        audit = { cover_within = "9d" } # note 3.

        [owner] # note 4.
        excludes = [ # note 5.
            "*.tmp", # note 6.
            "a#b",
        ]

        [[backup]] # note 7.
        name = "inline"
        paths = "/a"
        keep = { daily = 7, last = 2 } # note 8.

        [limits.up]
        "08:00-18:00" = "2 Mbit/s" # note 9.

        # note 10.
        [[backup]]
        name = "table"
        paths = "/a"
        [backup.keep] # note 11.
        daily = 7

        [[backup]]
        name = "dotted"
        paths = "/a"
        keep.daily = 7 # note 12.

        """

    /// What `mixed` means, as values in TOML by key.
    private struct Model {
        var keys = [
            "node.label": "'a # b'", "audit.cover_within": "'9d'", "owner.excludes": "['*.tmp', 'a#b']",
            "limits.up": "'08:00-18:00 2 Mbit/s'",
        ]
        var sets: [[String: String]] = [
            ["name": "'inline'", "paths": "'/a'", "keep.daily": "7", "keep.last": "2"],
            ["name": "'table'", "paths": "'/a'", "keep.daily": "7"],
            ["name": "'dotted'", "paths": "'/a'", "keep.daily": "7"],
        ]

        var text: String {
            ([keys] + sets).map { table in table.map { "\($0.key) = \($0.value)\n" }.joined() }
                .joined(separator: "[[backup]]\n")
        }
    }

    private static let keys: [(String, [String])] = [
        ("node.label", ["'x = #'", "'Küche'"]), ("node.region", ["'Alps'"]), ("owner.quorum", ["1", "5"]),
        ("owner.excludes", ["[]", "['c#d', 'e']"]), ("audit.cover_within", ["'2w'"]), ("audit.grace", ["'5d'"]),
        ("limits.up", ["'20 Mbps'"]), ("limits.down", ["['1 MB/s']"]), ("holder.capacity", ["'200G'"]),
    ]
    private static let setKeys: [(String, [String])] = [
        ("keep.daily", ["1", "30"]), ("keep.last", ["3"]), ("keep.tags", ["['a', 'b']"]), ("keep.within", ["'6mo'"]),
        ("schedule", ["'@daily'"]), ("before", ["'echo # [owner] a = 1'"]),
    ]

    private func resolve(_ bytes: [UInt8]) throws -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "node.toml", directory: "/", bytes: bytes), paths: ConfigurationTests.paths)
    }

    @Test(arguments: 0..<20) func randomEditsDoWhatWasAskedAndLoseNoComment(seed: Int) throws {
        var random = SplitMix(UInt64(seed))
        func pick(from keys: [(String, [String])]) -> (key: String, value: String?) {
            let (key, values) = keys[Int.random(in: keys.indices, using: &random)]
            return (key, Int.random(in: 0..<3, using: &random) == 0 ? nil : values.randomElement(using: &random))
        }
        let lineEnd = seed.isMultiple(of: 2) ? "\n" : "\r\n"
        var editor = TOMLEditor(Array(Self.mixed.replacing("\n", with: lineEnd).utf8))
        var model = Model()
        for step in 0..<25 {
            switch (Int.random(in: 0..<12, using: &random), model.sets.indices.randomElement(using: &random)) {
            case (0, _):
                editor.append(["[[backup]]", "name = 'new\(step)'", "paths = '/b'"])
                model.sets.append(["name": "'new\(step)'", "paths": "'/b'"])
            case (1, let index?):
                try editor.set("backup[\(index)]", to: nil)
                model.sets.remove(at: index)
            case (2...6, let index?):
                let (key, value) = pick(from: Self.setKeys)
                try editor.set("backup[\(index)].\(key)", to: value)
                model.sets[index][key] = value
            default:
                let (key, value) = pick(from: Self.keys)
                try editor.set(key, to: value)
                model.keys[key] = value
            }
            let text = String(decoding: editor.bytes, as: UTF8.self)
            let (found, wanted) = (try resolve(editor.bytes), try resolve(Array(model.text.utf8)))
            try #require(found == wanted, "step \(step):\n\(text)")
            let lost = (1...12).filter { text.ranges(of: "# note \($0).").count != 1 }
            try #require(lost.isEmpty, "step \(step):\n\(text)")
            #expect(Set(text.filter(\.isNewline)) == Set(lineEnd))
        }
    }
}
