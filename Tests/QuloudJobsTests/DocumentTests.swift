import Foundation
import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudStores
import QuloudSystem
import QuloudTestKit
import QuloudWorker
import Testing

@testable import QuloudJobs
@testable import QuloudSearch

@Suite(.timeLimit(.minutes(10)), .enabled(if: DocumentText().converters == [.pdf, .general], "needs the converters"))
struct DocumentTests {
    /// `Tests/Documents/make-samples` says which program wrote each.
    private static let passages = [
        "lease.docx": ["Die Kündigungsfrist beträgt drei Monate.", "caretaker keeps a spare key", "Pantry 4 m²"],
        "orchard.docx": ["twelve pear trees"],
        "minutes.odt": ["The beekeepers meet at Smith & Sons."],
        "prices.xlsx": ["Dishwasher 2024-03-09 449.9"],
        "plants.ods": ["Rhubarb 17"],
        "talk.pptx": ["regatta starts at noon"],
        "choir.odp": ["sopranos stand on the left"],
        "novel.epub": ["lighthouse went dark"],
        "alps.epub": ["glacier retreats"],
        "menu.html": ["La crème brûlée coûte 7 €, říká Jiří."],
        "ferry.eml": ["Grüße vom Fährhafen", "Überfahrt dauert", "chimney was swept", "scaffolding costs"],
        "archive.mbox": ["新幹線の切符"],
        "Sent": ["The piñata hangs in the café."],
        "Maildir/cur/1700000000.R1.nas.example.org:2,S": ["Ключи лежат под ковриком.", "Дача"],
        "windows-1252.txt": ["Müllabfuhr beträgt 120 €"],
        "windows-1250.txt": ["smlouva končí v březnu"],
        "windows-1251.txt": ["Договор страхования"],
        "shift_jis.txt": ["冷蔵庫の保証書"],
        "gb18030.txt": ["房屋保险"],
    ]

    private static func papers(
        _ names: some Sequence<String>, in folder: String = Checkout.path("Tests/Documents/samples")
    ) throws -> Papers {
        var papers = Papers()
        for name in names {
            papers.contents["/" + name] = Array(try #require(FileManager.default.contents(atPath: "\(folder)/\(name)")))
        }
        return papers
    }

    private static func papers(writtenBy script: String) async throws -> Papers {
        try await withTemporaryFolder { folder in
            _ = try await CapturedRun.run("/usr/bin/python3", [Checkout.path("Tests/Documents/\(script)"), folder])
            return try papers(FileManager.default.contentsOfDirectory(atPath: folder), in: folder)
        }
    }

    private static func read(_ papers: Papers, into index: any TextIndex) async throws {
        _ = try await Indexer(index).fetch(papers, for: [.pdf, .general])
        try await Indexer(index).convert(with: DocumentText())
    }

    @Test(arguments: [false, true]) func eachFormatIsFound(wasIndexedWithoutConverter: Bool) async throws {
        let papers = try Self.papers(Self.passages.keys)
        try await SQLiteTextIndex.open(at: nil).closing { index in
            if wasIndexedWithoutConverter {
                let before = try await Indexer(index).fetch(papers, for: [])
                #expect(before.undecoded == 2)
            }
            try await Self.read(papers, into: index)
            for (name, passages) in Self.passages {
                for passage in passages {
                    let found = try await index.search(passage, limit: 1).first
                    #expect(
                        found?.path == "/" + name && found?.text.contains(passage) == true,
                        "document-undecoded: \(passage)")
                }
            }
            let again = try await Indexer(index).fetch(papers, for: [.pdf, .general])
            #expect(again.read == 0)
        }
    }

    @Test func aQuirkHidesNoText() async throws {
        let papers = try await Self.papers(writtenBy: "odd_documents.py")
        try await SQLiteTextIndex.open(at: nil).closing { index in
            try await Self.read(papers, into: index)
            let found = try await index.search("needle", limit: 20)
            #expect(Set(found.map(\.path)).count == 10)
            #expect(found.contains { $0.text.contains(":-)") })
            #expect(found.allSatisfy { $0.text.ranges(of: "needle").count == 1 && !$0.text.contains("\u{FFFD}") })
        }
    }

    @Test func aBadDocumentIsNamedAndCostsNoOther() async throws {
        let reasons = [
            "/bomb.docx": "unpacks to more", "/entities.docx": "XML entities", "/cut.odt": "damaged",
            "/locked.xlsx": "password", "/long.html": "MiB of text", "/endless.eml": "nested",
        ]
        let papers = try await Self.papers(writtenBy: "bad_documents.py")
        try await SQLiteTextIndex.open(at: nil).closing { index in
            try await Self.read(papers, into: index)
            let skipped = try await index.skipped()
            #expect(skipped.map(\.path) == reasons.keys.sorted())
            for file in skipped { #expect(file.reason.contains(reasons[file.path] ?? "?")) }
            let found = try await index.search("forwarded", limit: 1).first?.text ?? ""
            #expect(found.contains("[not searched: it is nested more than 8 deep]") && !found.contains("innermost"))
        }
    }

    @Test func aJobOfAWorkerThatReadNoDocumentsStillReruns() async throws {
        try await Office.with { office in
            let sandbox = office.benches[0].sandbox
            func rerunning(_ proof: JobProof) async throws -> JobError.Name? {
                try await failure {
                    try await Rerun(proof).run(
                        on: office.papers.value, in: sandbox, as: office.ada.contact, office.time)
                }
            }
            office.papers.value.contents["/lease.html"] = Array("<p>The lease is sign&eacute;.</p>".utf8)
            let earlier = try await office.ask(only: "work")
            sandbox.reader.value = DocumentText()
            let later = try await office.ask(only: "work")
            #expect(try await rerunning(earlier) == nil, "earlier-job-not-rerun")
            #expect(try await rerunning(later) == nil)
            sandbox.reader.value = nil
            #expect(try await rerunning(later) == .rerunDiffers)
        }
    }
}
