import Foundation
import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSQLite
import QuloudServices
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Friends hold the key to a vault, for people whom its owner names: by the commands that all of them type.
@Suite struct VaultStoryTests {
    private static func files(_ folder: String) -> [String] {
        let found = FileManager.default.enumerator(atPath: folder)?.compactMap { $0 as? String } ?? []
        return found.filter { $0.hasSuffix(".txt") }.map { ($0 as NSString).lastPathComponent }.sorted()
    }

    @Test(.timeLimit(.minutes(10))) func aDaughterReadsThePhotosUntilTheRightEnds() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let (owner, folder) = (fleet.owner, fleet.folder.path)
            mkdir(folder + "/photos", 0o700)
            for name in ["beach", "forest"] {
                try String(repeating: "A picture of the \(name). ", count: 900).write(
                    toFile: folder + "/photos/\(name).txt", atomically: true, encoding: .utf8)
            }
            #expect(try await owner.run("backup", folder + "/photos", "--vault", "photos").exit == .code(0))
            let mia = Node("mia", in: fleet.folder, fleet.broker.settings.merging(Fleet.ownerSettings) { $1 })
            try await fleet.broker.admit(mia, "--no-holder")
            try await mia.start()
            do {
                try await mia.run("contact", "--name", "Mia", "--json").object(ContactReport.self).card.write(
                    toFile: folder + "/mia.card", atomically: true, encoding: .utf8)
                try await oneFriendHoldsTheKey(owner, mia, folder)
                try await severalHoldItTogether(fleet, mia, folder)
                try await theOwnerSaysNo(owner, mia, folder)
                try await theVaultAnswersQuestions(owner)
            } catch {
                await mia.stop()
                throw error
            }
            await mia.stop()
        }
    }

    private func oneFriendHoldsTheKey(_ owner: Node, _ mia: Node, _ folder: String) async throws {
        let early = try await owner.run("vault", "entitle", "photos", folder + "/mia.card")
        #expect(early.exit == .code(10) && early.text.contains("quloud vault trust photos"), "\(early)")
        let trust = try await owner.run("vault", "trust", "photos", "holder1", "--name", "Ada")
        #expect(trust.exit == .code(0) && trust.text.contains("1 of 1 trustee"), "\(trust)")
        #expect(try await mia.run("vault", "request").text.contains("none of the members that responded"))
        #expect(try await owner.run("vault", "entitle", "photos", folder + "/mia.card").exit == .code(0))
        let offer = try await mia.run("vault", "request", "photos", "--of", "Ada")
        #expect(offer.exit == .code(0) && offer.text.contains("the key is available"), "\(offer)")
        let opened = try await mia.run("vault", "open", "photos", "--to", folder + "/mias")
        #expect(opened.exit == .code(0) && opened.text.contains("holders will keep this data until"), "\(opened)")
        #expect(Self.files(folder + "/mias") == ["beach.txt", "forest.txt"])

        // What comes later is hers, too.
        try "new".write(toFile: folder + "/photos/new.txt", atomically: true, encoding: .utf8)
        #expect(try await owner.run("backup", folder + "/photos", "--vault", "photos").exit == .code(0))
        try await aKeyThatWasGivenIsReported(owner)
        // Mia's node is no holder, so it cannot replace the trustee.
        let node = try await mia.run("status", "--json").object(StatusReport.self).node
        let refused = try await owner.run("vault", "trust", "photos", node)
        #expect(refused.exit == .code(1) && refused.text.contains("current trustees keep the key"), "\(refused)")
        _ = try await owner.run("requests")
        #expect(try await mia.run("vault", "open", "photos", "--to", folder + "/later").exit == .code(0))
        #expect(Self.files(folder + "/later").contains("new.txt"))
        #expect(try await owner.run("releases").text.contains("Mia"))
    }

    private func aKeyThatWasGivenIsReported(_ owner: Node) async throws {
        let releases = try await owner.run("releases")
        #expect(releases.exit == .code(0) && releases.text.contains("Mia"), "\(releases)")
        #expect(owner.log.contains("Mia obtained the key"))
        let request = try await owner.run("requests", "--json").object(KeyRequestReport.self)
        let veto = try await owner.run("requests", "veto", request.id)
        #expect(veto.exit == .code(3) && veto.text.contains("too late: Mia obtained the key"), "\(veto)")
        // Without a daemon the command asks the trustee itself.
        await owner.stop()
        #expect(try await owner.run("releases").exit == .code(0))
        try await owner.start()
    }

    private func severalHoldItTogether(_ fleet: Fleet, _ mia: Node, _ folder: String) async throws {
        let (owner, before) = (fleet.owner, try await fleet.status().chunks)
        let trust = try await owner.run("vault", "trust", "photos", "holder1", "holder2", "holder3", "--need", "2")
        #expect(trust.exit == .code(0) && trust.text.contains("2 of 3 trustees"), "\(trust)")
        // The list of snapshots was sealed anew, and nothing that it leads to.
        #expect(try await fleet.status().chunks <= before + 4)
        await fleet.holders[0].stop()
        #expect(try await mia.run("vault", "open", "photos", "--to", folder + "/together").exit == .code(0))
        #expect(Self.files(folder + "/together").count == 3)
        await fleet.holders[1].stop()
        let alone = try await mia.run("vault", "open", "photos", "--to", folder + "/alone")
        #expect(alone.exit == .code(3) && alone.text.contains("1 of 2 required trustees"), "\(alone)")
        let releases = try await owner.run("releases")
        #expect(releases.exit == .code(3) && releases.text.contains("may be incomplete"), "\(releases)")
        for holder in fleet.holders.prefix(2) { try await holder.start() }

        let ended = try await owner.run("vault", "entitle", "photos", "--end", "Mia")
        #expect(ended.exit == .code(0), "\(ended)")
        let refused = try await mia.run("vault", "open", "photos", "--to", folder + "/ended")
        #expect(refused.exit == .code(10), "\(refused)")
        #expect(try await owner.run("custody", "log").text.contains("was ended"))
    }

    /// Trustees and the broker carry what opens the vault, and never have it.
    @Test(
        .longForm,
        .timeLimit(.minutes(10)), .enabled(if: getuid() == 0, "reading the memory of other processes needs root"),
        .enabled(if: ProcessMemory.isSearchable, "a sanitizer's memory is too large to search"))
    func neitherTrusteesNorTheBrokerHaveTheKey() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let (owner, folder) = (fleet.owner, fleet.folder.path)
            mkdir(folder + "/photos", 0o700)
            try "A picture of the beach.".write(toFile: folder + "/photos/beach.txt", atomically: true, encoding: .utf8)
            #expect(try await owner.run("backup", folder + "/photos", "--vault", "photos").exit == .code(0))
            for trustees in [["holder1"], ["holder1", "holder2", "holder3", "--need", "2"]] {
                let trust = try await owner.run(["vault", "trust", "photos"] + trustees)
                try #require(trust.exit == .code(0), "\(trust)")
            }
            try await nobodyElseHasTheKey(fleet)
        }
    }

    private func nobodyElseHasTheKey(_ fleet: Fleet) async throws {
        let keys = try OwnerKeys(root: RecoveryWords.decode(fleet.words))
        let catalog = try await SQLiteOwnerCatalog.open(at: fleet.owner.data + "/catalog.sqlite")
        let ring = try keys.openRing(try #require(try await catalog.ring()))
        let trust = try #require(try await catalog.trust(of: "photos")?.record)
        try await catalog.close()
        let wanted = ring.epochs.filter { $0.id == trust.epoch || $0.name == "photos" }
        let secrets = try wanted.flatMap { epoch in
            // The key itself is the part at 0, which nobody is dealt.
            let seed = KDF.derive(from: epoch.ownership, purpose: "trust")
            let key = try Scalar(reducing64: KDF.derive(from: seed, purpose: "coefficient", context: [0], count: 64))
            return [epoch.secret, key.secret].map { $0.withUnsafeBytes { Array($0) } }
        }
        #expect(secrets.count >= 4)
        var processes = fleet.holders.compactMap(\.process?.id)
        processes.append(try fleet.hub.brokerID())
        for process in processes {
            let memory = try ProcessMemory(process)
            #expect(memory.contains(Array("quloud.v2".utf8)), "the memory of \(process) cannot be read")
            for secret in secrets { #expect(!memory.contains(secret), "process \(process) has a key") }
        }
    }

    private func theOwnerSaysNo(_ owner: Node, _ mia: Node, _ folder: String) async throws {
        let entitled = try await owner.run(
            "vault", "entitle", "photos", folder + "/mia.card", "--delay", "1h", "--transferable")
        #expect(entitled.exit == .code(0), "\(entitled)")
        let asked = try await mia.run("vault", "open", "photos", "--to", folder + "/early")
        #expect(asked.exit == .code(3) && asked.text.contains("unless the owner vetoes the request"), "\(asked)")
        let requests = try await owner.run("requests", "--json")
        let request = try requests.object(KeyRequestReport.self)
        #expect(request.person == "Mia" && request.given == 0 && request.readyAt != nil)
        #expect(try await owner.run("status").text.contains("Mia has requested the key"))
        #expect(try await owner.run("requests", "veto", String(request.id.prefix(6))).exit == .code(0))
        #expect(try await owner.run("requests").text.contains("no key requests"))

        // She hands her right on to the owner of another card.
        let ben = try await owner.run("contact", "--name", "Ben", "--json").object(ContactReport.self)
        try ben.card.write(toFile: folder + "/ben.card", atomically: true, encoding: .utf8)
        #expect(try await mia.run("vault", "transfer", "photos", folder + "/ben.card").exit == .code(0))
        _ = try await owner.run("requests")
        _ = try await owner.run("requests")
        let list = try await owner.run("vault", "list")
        #expect(list.text.contains("Ben may read it") && !list.text.contains("Mia may"), "\(list)")
    }

    private func theVaultAnswersQuestions(_ owner: Node) async throws {
        #expect(try await owner.run("vault", "ask", "photos", "forest").exit == .code(10))
        #expect(try await owner.run("vault", "index", "photos").text.contains("3 text files"))
        let found = try await owner.run("vault", "ask", "photos", "Which picture shows the forest?")
        #expect(found.text.contains("forest.txt"), "\(found)")
        // The program sees the passages, and no network.
        let answer = try await owner.run(
            "vault", "ask", "photos", "forest", "--with",
            "grep -c Question: && python3 -c 'import socket; socket.socket()' 2>&1 | grep -c PermissionError")
        #expect(answer.text.contains("1\n1"), "\(answer)")
    }
}
