import Foundation
import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Loses each file of a real node, asks `doctor`, and runs what that names.
@Suite(.timeLimit(.minutes(20))) struct FixTests {
    /// Each of the two has a backup on the other.
    private func withBackups(_ body: (Pair) async throws -> Void) async throws {
        try await Pair.with(megabytes: 1) { pair in
            for node in [pair.host, pair.member] { try await backUp(node, of: pair) }
            try await body(pair)
        }
    }

    private func backUp(_ node: Node, of pair: Pair) async throws {
        let source = pair.folder.path + "/documents/many"
        try UUID().uuidString.write(toFile: source + "/news", atomically: true, encoding: .utf8)
        try await eventually("\(node.name) backs up") { try await node.run("backup", source).exit == .code(0) }
    }

    private func expectWorks(_ node: Node, of pair: Pair, snapshots: Int = 1) async throws {
        try await node.start()
        #expect(try await node.must("snapshots", "--json").lines(SnapshotReport.self).count == snapshots)
        try await backUp(node, of: pair)
        try await node.must("restore", "latest", "--to", "\(pair.folder.path)/restored-\(UUID())")
    }

    private func expectNamed(_ command: String, by node: Node) async throws {
        let doctor = try await node.run("doctor")
        #expect(doctor.exit == .code(3) && doctor.text.contains("`\(command)"), "\(doctor)")
    }

    private func remove(_ names: String..., of node: Node) throws {
        for name in try FileManager.default.contentsOfDirectory(atPath: node.data)
        where names.contains(where: name.hasPrefix) {
            try FileManager.default.removeItem(atPath: node.data + "/" + name)
        }
    }

    private func damage(_ path: String) throws {
        try Data(repeating: 0x5A, count: 8192).write(to: URL(fileURLWithPath: path))
    }

    private func wordsFile(of node: Node) async throws -> String {
        let lines = try String(contentsOfFile: node.data + "/owner.key", encoding: .utf8).split(separator: "\n")
        let root = try #require(Hex.decode(String(lines[1])))
        let words = try RecoveryWords.encode(SecretBytes(copying: root))
        let file = node.folder + "/words"
        _ = FileManager.default.createFile(
            atPath: file, contents: Data(words.joined(separator: " ").utf8), attributes: [.posixPermissions: 0o600])
        return file
    }

    @Test func theConfigurationAndTheCatalogComeBack() async throws {
        try await withBackups { pair in
            let member = pair.member
            #expect(try await member.must("fix", "--json").object(FixReport.self).fixed.isEmpty)
            #expect(try await member.run("fix", "catalog").exit == .code(11), "not while the node runs")
            await member.stop()
            let text = try String(contentsOfFile: member.configuration, encoding: .utf8)
            unlink(member.configuration)
            try remove("catalog.sqlite", of: member)
            try await expectNamed("quloud fix --config", by: member)
            let report = try await member.must("fix", "--data-dir", member.data, "--json").object(FixReport.self)
            #expect(report.fixed.map(\.part) == [.configuration, .catalog])
            #expect(try String(contentsOfFile: member.configuration, encoding: .utf8) == text)
            try await expectWorks(member, of: pair)
        }
    }

    @Test(.longForm) func withoutItsCopyTheConfigurationComesFromTheCatalog() async throws {
        try await withBackups { pair in
            for node in [pair.host, pair.member] {
                await node.stop()
                unlink(node.configuration)
                try remove("node.toml.last", of: node)
                try await node.must("fix", "--data-dir", node.data)
            }
            let text = try String(contentsOfFile: pair.host.configuration, encoding: .utf8)
            #expect(text.contains("name = \"slow\"") && text.contains("[[notify]]"), "\(text)")
            #expect(try await pair.member.must("config", "get", "fabric.broker").text.contains("tls://127.0.0.1"))
            try await pair.host.must("config", "set", "holder.allow_unsafe_filesystem", "true")
            try await pair.host.must("config", "set", "page.listen", "127.0.0.1:0")
            try await pair.host.start()
            try await expectWorks(pair.member, of: pair)
        }
    }

    @Test(.longForm) func aMissingCatalogIsNotReplacedInSilenceAndADamagedOneIsKept() async throws {
        try await withBackups { pair in
            let host = pair.host
            await host.stop()
            try remove("catalog.sqlite", of: host)
            try await expectNamed("quloud fix catalog`", by: host)
            try await host.start()
            #expect(try await host.run("status").text.contains("`quloud fix catalog`"))
            await host.stop()
            try await host.must("fix", "catalog")
            try await expectWorks(host, of: pair)

            await host.stop()
            try damage(host.data + "/catalog.sqlite")
            try await expectNamed("quloud fix catalog`", by: host)
            let kept = try await host.must("fix", "--json").object(FixReport.self).kept
            #expect(kept.contains { FileManager.default.contents(atPath: $0) == Data(repeating: 0x5A, count: 8192) })
            try await expectWorks(host, of: pair, snapshots: 2)
        }
    }

    @Test(.longForm) func aCatalogIsMissedWithoutTheMarkOfACleanStop() async throws {
        try await withBackups { pair in
            await pair.host.stop()
            try remove("catalog", of: pair.host)
            try await pair.host.must("fix")
            try await expectWorks(pair.host, of: pair)
        }
    }

    @Test(.longForm) func theOwnerKeyComesFromThePhraseAndNoOtherPhraseChangesAnything() async throws {
        try await withBackups { pair in
            let member = pair.member
            let (own, foreign) = (try await wordsFile(of: member), try await wordsFile(of: pair.host))
            await member.stop()
            let key = member.data + "/owner.key"
            try damage(key)
            try await expectNamed("quloud fix`", by: member)
            #expect(try await member.run("fix", "--words-file", foreign).exit == .code(12))
            try await member.must("fix", "--words-file", own)
            try await expectWorks(member, of: pair)

            await member.stop()
            for path in [key, member.data + "/catalog.sqlite"] { try damage(path) }
            let stranger = try await Node("other", in: pair.folder, member.settings).make()
            try stranger.joined(separator: " ").write(toFile: foreign, atomically: false, encoding: .utf8)
            #expect(try await member.run("fix", "--words-file", foreign).exit == .code(10))
            #expect(FileManager.default.contents(atPath: key)?.count == 8192, "the old files are back in place")
            try await member.must("fix", "--words-file", own)
            try await expectWorks(member, of: pair, snapshots: 2)
        }
    }

    @Test(.longForm) func aMemberGetsANewKeyWithAnInvitation() async throws {
        try await withBackups { pair in
            let member = pair.member
            await member.stop()
            try remove("node.key", of: member)
            try await expectNamed("quloud fix`", by: member)
            #expect(try await member.run("node").text.contains("`quloud fix`"))
            #expect(try await member.run("fix").text.contains("--replace"))
            #expect(try await member.run("fix", "--code", "99-river-ladder").exit != .code(0))
            #expect(!member.packs.isEmpty, "a refused code changes nothing")
            let invitation = try await pair.host.must("invite", "member", "--replace", "--ticket", "--json")
            try await member.must("fix", "--code", try invitation.object(InviteReport.self).code)
            try await expectWorks(member, of: pair)
            try await backUp(pair.host, of: pair)
        }
    }

    @Test(.longForm) func aHostGetsANewKeyAndKeepsItsMembers() async throws {
        try await withBackups { pair in
            await pair.host.stop()
            try damage(pair.host.data + "/node.key")
            try await expectNamed("quloud fix`", by: pair.host)
            try await pair.host.must("fix")
            try await expectWorks(pair.host, of: pair)
            try await backUp(pair.member, of: pair)
            #expect(try await pair.host.status().machine.rival == nil, "its former id is no second host")
        }
    }

    @Test(.longForm) func blobsAreGivenUpOnlyByNameAndTheBrokerStartsEmpty() async throws {
        try await withBackups { pair in
            let host = pair.host
            await host.stop()
            try remove("blobs", of: host)
            try await expectNamed("quloud fix blobs`", by: host)
            #expect(try await host.must("fix", "--json").object(FixReport.self).fixed.isEmpty)
            let stray = host.data + "/broker/server/store/stray"
            try damage(stray)
            try await host.must("fix", "blobs", "broker")
            try await expectWorks(host, of: pair)
            #expect(!FileManager.default.fileExists(atPath: stray))
            try await backUp(pair.member, of: pair)
            await pair.member.stop()
            #expect(try await pair.member.run("fix", "broker").text.contains("on the broker host"))
        }
    }

    /// `export` puts a new chunk on the disk alone, and the disk is then carried away.
    @Test(.longForm) func aTokenComesBackAfterAnExportAndFromADiskThatAFriendHandsBack() async throws {
        try await withBackups { pair in
            let (member, folder) = (pair.member, pair.folder.path)
            let words = try await wordsFile(of: member)
            await member.stop()
            _ = FileManager.default.createFile(
                atPath: folder + "/token", contents: Data("token-3f9a".utf8), attributes: [.posixPermissions: 0o600])
            try await member.must("notify", "add", "ntfy", "http://127.0.0.1:9/", "--secret-file", folder + "/token")
            try await member.must("export", folder + "/seed", folder + "/documents/many")
            for name in ["token", "seed"] { try FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
            try await pair.host.must("holdings", "export", "member", folder + "/back")
            let new = Node("new", in: pair.folder, member.settings)
            let outcome = try await new.run(
                "recover", "--from", folder + "/back", "--words-file", words, "--data-dir", new.data, "--json")
            let file = try #require(try outcome.object(RecoverReport.self).settings?.files?.restored.first?.file)
            #expect(try String(contentsOfFile: file, encoding: .utf8) == "token-3f9a")
        }
    }

    @Test(.longForm) func aNodeWithoutBackupsCanStartAnEmptyCatalog() async throws {
        try await Pair.with(megabytes: 1) { pair in
            let member = pair.member
            await member.stop()
            try damage(member.data + "/catalog.sqlite")
            #expect(try await member.run("fix").text.contains("`quloud fix catalog --empty`"))
            try await member.must("fix", "catalog", "--empty")
            try await expectWorks(member, of: pair, snapshots: 0)
        }
    }
}
