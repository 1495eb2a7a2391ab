import Foundation
import Glibc
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

/// What one owner lets another read, by the commands that they type.
@Suite struct SharingTests {
    @Test(.timeLimit(.minutes(10))) func filesAreHandedOnAndTakenBack() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let (owner, folder) = (fleet.owner, fleet.folder.path)
            _ = try Documents(at: folder + "/docs", megabytes: 2)
            #expect(try await owner.run("backup", folder + "/docs").exit == .code(0))
            let mia = Node("mia", in: fleet.folder, fleet.broker.settings.merging(Fleet.ownerSettings) { $1 })
            try await fleet.broker.admit(mia, "--no-holder")
            try await mia.start()
            do {
                try await byWords(from: owner, to: mia, folder)
                try await byCard(from: owner, to: mia, folder)
            } catch {
                await mia.stop()
                throw error
            }
            await mia.stop()
        }
    }

    private func byWords(from owner: Node, to mia: Node, _ folder: String) async throws {
        let made = try await owner.run(
            "share", "latest", folder + "/docs/inside", "--for", "Mia", "--paper", folder + "/paper.html", "--json")
        #expect(made.exit == .code(0), "\(made)")
        let report = try made.object(NewShareReport.self)
        let words = try #require(report.words)
        #expect(words.count == 12 && report.share.recipient == "Mia")
        let paper = try String(contentsOfFile: folder + "/paper.html", encoding: .utf8)
        #expect(words.allSatisfy { paper.contains("<li>\($0)</li>") })

        let opened = try await mia.run(["open"] + words + ["--to", folder + "/of-ada"])
        #expect(opened.exit == .code(0), "\(opened)")
        let (there, here) = (
            try description(of: folder + "/of-ada/inside"), try description(of: folder + "/docs/inside")
        )
        // Programs of others get no rights of their own.
        #expect(there == here.mapValues { $0.replacing("104750 ", with: "100750 ") })
        let top = try FileManager.default.contentsOfDirectory(atPath: folder + "/of-ada")
        #expect(top == ["inside"])

        // A word that is wrong is named, and a code that nobody made opens nothing.
        var wrong = words
        wrong[6] = "quloud"
        let typo = try await mia.run(["open"] + wrong + ["--to", folder + "/no"])
        #expect(typo.exit != .code(0) && typo.text.contains("word 7 is not in the word list"), "\(typo)")
        let other = "legal winner thank year wave sausage worth useful legal winner thank yellow".split(separator: " ")
        let unknown = try await mia.run(["open"] + other.map(String.init) + ["--to", folder + "/no"])
        #expect(unknown.exit == .code(10) && unknown.text.contains("no online holder has a share"), "\(unknown)")

        let listed = try await owner.run("shares")
        #expect(listed.text.contains("Mia") && listed.text.contains("  no\n"), "\(listed)")
        let ended = try await owner.run("share", "end", String(report.share.id.prefix(6)))
        #expect(ended.exit == .code(0) && ended.text.contains("ended share"), "\(ended)")
        #expect(try await mia.run(["open"] + words + ["--to", folder + "/again"]).exit != .code(0))
        #expect(try await owner.run("custody", "log").text.contains("was ended"))
    }

    private func byCard(from owner: Node, to mia: Node, _ folder: String) async throws {
        let card = try await mia.run("contact", "--name", "Mia", "--json").object(ContactReport.self)
        try card.card.write(toFile: folder + "/mia.card", atomically: true, encoding: .utf8)
        let made = try await owner.run(
            "share", "latest", folder + "/docs/many/7", "--to", folder + "/mia.card", "--reseal", "--json")
        let sealed = try #require(try made.object(NewShareReport.self).sealed)
        try (sealed + "\n").write(toFile: folder + "/for-mia", atomically: true, encoding: .utf8)
        let opened = try await mia.run("open", folder + "/for-mia", "--to", folder + "/one")
        #expect(opened.exit == .code(0), "\(opened)")
        let (there, here) = (folder + "/one/7", folder + "/docs/many/7")
        #expect(FileManager.default.contentsEqual(atPath: there, andPath: here))
        let stranger = try await owner.run("open", folder + "/for-mia", "--to", folder + "/two")
        #expect(stranger.text.contains("a different contact card"), "\(stranger)")
        #expect(try await owner.run("shares").text.contains("  yes\n"))
    }
}
