import QuloudCore
import QuloudStores
import Testing

@testable import QuloudSearch

@Suite struct SearchTests {
    private static let papers: Papers = {
        var papers = Papers()
        papers.contents = [
            "/a.txt": "Tax id 99-123", "/b.md": "We are renewing the policies.", "/c.txt": "租房合同到期日是三月",
            "/d.txt": "東京の会議は金曜日です", "/e.txt": "Café Müller, the IT department", "/photo.jpg": "x", "/empty.txt": " ",
            "/f.txt": "Die \u{FB01}nanzen der Straße, \u{1100}\u{1168}\u{110B}\u{1163}\u{11A8}", "/scan.pdf": "%PDF",
            "/binary": "\0\0\0",
        ].mapValues { Array($0.utf8) }
        return papers
    }()

    /// Knows two meanings.
    private struct Thesaurus: Embedder {
        var identity = "first"

        func embed(_ texts: [String]) -> [[Float]] {
            texts.map { $0.contains("lease") || $0.contains("rental") ? [2, 0] : [0, 3] }
        }
    }

    @Test(arguments: [
        ("What is my tax id?", "/a.txt"), ("policy renewal renew", "/b.md"), ("合同什么时候到期", "/c.txt"),
        ("会議はいつ", "/d.txt"), ("cafe muller", "/e.txt"), ("finanzen", "/f.txt"), ("STRASSE", "/f.txt"),
        ("straße", "/f.txt"), ("계약", "/f.txt"), ("who is in IT", "/e.txt"), ("tax\" OR NEAR( * ^", "/a.txt"),
    ])
    func keywordsFindTheirFile(question: String, path: String) async throws {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            _ = try await Indexer(index).fetch(Self.papers, for: [])
            #expect(try await index.search(question, limit: 5).first?.path == path)
        }
    }

    @Test(arguments: [(Int64(1059), false), (1060, true), (999, true)])
    func oldWordsAreErasedAfterTheIntervalOrAClockChange(second: Int64, erases: Bool) async throws {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            for time in [1000, second] {
                try await Indexer(index).eraseOldWords(at: Timestamp(seconds: time), atMostEvery: .seconds(60))
            }
            #expect(try await index.setting(.erasedAt) == "\(erases ? second : 1000)000")
        }
    }

    @Test(
        arguments: [(2000, nil, 85_400), (2000, 60, 60), (2000, 86_000, 85_400), (90_000, 60, 0), (999, nil, 0)]
            as [(Int64, Int?, Int)])
    func aPostponedErasureIsDueWhenTheDisksWakeOrAfterADay(now: Int64, untilAwake: Int?, delay: Int) async throws {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            let indexer = Indexer(index)
            _ = try await indexer.fetch(Self.papers, for: [])
            try await indexer.eraseOldWords(at: Timestamp(seconds: 1000), atMostEvery: .zero)
            try await index.put([IndexedFile("/a.txt", stamp: "", .removed)])
            let found = try await indexer.erasureDelay(
                at: Timestamp(seconds: now), untilAwake: untilAwake.map { .seconds($0) })
            #expect(found == .seconds(delay))
        }
    }

    @Test(
        arguments: [
            ("/a.txt", .removed, true), ("/a.txt", .passages(["edited"]), true), ("/a.txt", .document([1]), true),
            ("/a.txt", .skipped("empty"), true), ("/new.txt", .passages(["new"]), false), ("/binary", .removed, false),
        ] as [(String, IndexedFile.Content, Bool)])
    func anUnfinishedUpdateThatRemovesTextMakesAnErasureDue(path: String, content: IndexedFile.Content, isDue: Bool)
        async throws
    {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            let indexer = Indexer(index)
            let now = Timestamp(seconds: 1000)
            _ = try await indexer.fetch(Self.papers, for: [])
            try await indexer.eraseOldWords(at: now, atMostEvery: .zero)
            try await index.put([IndexedFile(path, stamp: "", content)])
            let delay = try await indexer.erasureDelay(at: now)
            #expect((delay != nil) == isDue)
            try await indexer.eraseOldWords(at: now, atMostEvery: .zero)
            #expect(try await indexer.erasureDelay(at: now) == nil)
        }
    }

    @Test func everyFileIsIndexedOrNamed() async throws {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            let fetched = try await Indexer(index).fetch(Self.papers, for: [])
            let skipped = try await fetched.skipped + index.skipped()
            #expect(skipped.map(\.path).sorted() == ["/binary", "/empty.txt", "/photo.jpg", "/scan.pdf"])
            #expect(try await index.counts().files == 6)

            var fewer = Self.papers
            fewer.contents["/a.txt"] = nil
            let again = try await Indexer(index).fetch(fewer, for: [])
            #expect(again.read == 0 && again.removed == 1)
            #expect(try await index.search("tax", limit: 5).isEmpty)
        }
    }

    @Test func meaningFindsWhatSharesNoWord() async throws {
        try await SQLiteTextIndex.open(at: nil).closing { index in
            _ = try await Indexer(index).fetch(Papers(), for: [])
            try await Indexer(index).embed(with: Thesaurus())
            #expect(try await index.search("rental contract", limit: 1).isEmpty)
            #expect(try await index.search("rental contract", vector: [1, 0], limit: 1).map(\.path) == ["/lease.txt"])
            try await Indexer(index).embed(with: Thesaurus(identity: "second"))
            #expect(try await index.setting(.embeddingModel) == "second")
            #expect(try await index.counts().embedded == 2)
        }
    }

    @Test(arguments: ["word ", "語", "é", "x", "🙂 "]) func windowsKeepAllOfAText(piece: String) {
        let text = String(repeating: piece, count: 700)
        let windows = TextParts.windows(of: text)
        #expect(windows.allSatisfy { $0.utf8.count <= TextParts.windowMax })
        #expect(windows.joined().filter { $0 != " " } == text.filter { $0 != " " })
    }
}
