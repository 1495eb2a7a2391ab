import Foundation
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// A machine is lost, and its words bring back the data, the settings and its place among the others.
@Suite struct RecoveryTests {
    /// A broker host and the members that it invites.
    private final class Households {
        private static let settings = [
            "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
            "QULOUD_PAGE_ENABLED": "false",
        ]
        let folder: TestFolder
        let address: String
        private(set) var host: Node
        var words: [String] = []

        init() async throws {
            folder = try TestFolder()
            address = "127.0.0.1:\(try NATSServerProcess.freePort())"
            host = Self.host("host", in: folder)
            words = try await host.make("--quorum", "1", "--listen", address)
        }

        private static func host(_ name: String, in folder: TestFolder) -> Node {
            Node(name, in: folder, settings.merging(["QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"]) { $1 })
        }

        func machine(_ name: String) -> Node { Node(name, in: folder, Self.settings) }

        func code(_ arguments: String...) async throws -> String {
            try await host.run(["invite"] + arguments + ["--ticket", "--json"]).object(InviteReport.self).code
        }

        func member(_ name: String) async throws -> (node: Node, advice: String) {
            let node = machine(name)
            let joined = try await node.succeeds(
                "join", address, try await code(name), "--data-dir", node.data, "--quorum", "1")
            try await node.start()
            return (node, joined)
        }

        /// A folder with one file.
        func source(_ name: String) throws -> String {
            try FileManager.default.createDirectory(atPath: folder.path + "/" + name, withIntermediateDirectories: true)
            try folder.write(name + "/file", "the content of \(name)")
            return folder.path + "/" + name
        }

        func loseHost() async throws {
            await host.stop()
            try FileManager.default.removeItem(atPath: host.folder)
            host = Self.host("new-host", in: folder)
        }

        func recoverHost(_ arguments: String...) async throws -> String {
            try folder.write("words", words.joined(separator: " "))
            let usual = [
                "recover", "--listen", address, "--words-file", folder.path + "/words", "--data-dir", host.data,
            ]
            let outcome = try await host.run(usual + arguments)
            try #require(outcome.exit == .code(0), "\(outcome)")
            return outcome.text
        }

        /// Changes the host's words on a terminal, and returns what the command said.
        func rotate() async throws -> String {
            let script = """
                import os, pty, re, sys
                pid, terminal = pty.fork()
                if pid == 0:
                    os.execv(sys.argv[1], sys.argv[1:])
                seen, typed = "", False
                while True:
                    try:
                        data = os.read(terminal, 4096)
                    except OSError:
                        break
                    if not data:
                        break
                    seen += data.decode()
                    asked = re.search(r"type word (\\d+):", seen)
                    if asked and not typed:
                        word = re.search(rf" {asked[1]}\\. ([a-z]+)", seen)[1]
                        os.write(terminal, word.encode() + b"\\n")
                        typed = True
                print(seen.replace("\\r", ""))
                sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
                """
            try folder.write("terminal.py", script)
            let line =
                "python3 \(folder.path)/terminal.py \(Program.path) key rotate --root --config \(host.configuration)"
            let outcome = try await Program.shell(line, home: host.folder, host.settings)
            try #require(outcome.exit == .code(0), "\(outcome)")
            words = shownWords(in: outcome.text)
            return outcome.text
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aHolderThatFailsToReadOnceIsAskedAgain() async throws {
        try await Fleet.with(holders: 1, quorum: 1, login: .password) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            await fleet.owner.stop()
            // A link to itself cannot be opened, even by root, and is not a missing file.
            let blobs = fleet.holders[0].packs
            for blob in blobs { #expect(rename(blob, blob + ".away") == 0 && symlink(blob, blob) == 0) }
            try fleet.folder.write("words", fleet.words.joined(separator: " "))
            let new = Node(
                "new", in: fleet.folder, fleet.broker.settings.merging(["QULOUD_HOLDER_ENABLED": "false"]) { $1 })
            let recovering = try await new.begin(
                "recover", "--words-file", fleet.folder.path + "/words", "--broker", fleet.broker.url, "--data-dir",
                new.data, "--wait", "5m")
            try await eventually("it has failed once") { try recovering.soFar().text.contains("waiting for more") }
            for blob in blobs { #expect(rename(blob + ".away", blob) == 0) }
            let recovered = await recovering.outcome()
            #expect(recovered.exit == .code(0) && recovered.text.contains("1 snapshot"), "\(recovered)")
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func theHostComesBackWithItsSettings() async throws {
        let homes = try await Households()
        let (papers, photos) = (try homes.source("papers"), try homes.source("photos"))
        let (armed, ran) = (homes.folder.path + "/armed", homes.folder.path + "/ran")
        try await homes.host.start()
        let garden = try await homes.member("garden").node
        try await garden.succeeds("backup", try homes.source("seeds"))
        let lost = try await homes.host.status().node
        #expect(try await garden.replicas(on: lost) > 0)

        await homes.host.stop()
        let tables = """

            [[backup]]
            name = "papers"
            paths = ["\(papers)"]
            keep = { daily = 7 }
            [[backup]]
            name = "photos"
            paths = ["\(photos)"]
            [[backup]]
            name = "dump"
            paths = ["\(photos)"]
            schedule = "daily 02:30"
            before = "test -e \(armed) && touch \(ran)"
            [[notify]]
            command = "true"

            """
        let text = try String(contentsOfFile: homes.host.configuration, encoding: .utf8) + tables
        try text.write(toFile: homes.host.configuration, atomically: true, encoding: .utf8)
        try await homes.host.start()
        try await eventually("garden is back") { try await garden.status().machine.isBrokerAway == false }
        try await eventually("papers are saved") { try await homes.host.run("backup", "papers").exit == .code(0) }
        try await homes.host.succeeds("backup", "photos")
        #expect(try await homes.host.gaps() == [])

        // The friend is off when the host is lost, and starts before it is back.
        await garden.stop()
        try await homes.loseHost()
        for path in [papers, photos] { try FileManager.default.removeItem(atPath: path) }
        try homes.folder.write("armed", "")
        let starting = Task { try await garden.start(within: .seconds(300)) }
        let recovered = try await homes.recoverHost()
        for part in ["papers, photos, dump", "[owner] replicas = 1", "touch \(ran)", "keep the data until at least"] {
            #expect(recovered.contains(part), "\(recovered)")
        }
        try await homes.host.start()
        try await starting.value

        try await eventually("the lost host counts no longer") { try await garden.replicas(on: lost) == 0 }
        try await eventually("the usage is booked to the new host") {
            try await garden.friends().first?.keptHereBytes ?? 0 > 0
        }
        #expect(try await homes.host.gaps() == [RecoveryGap(.awaitingRestore, name: "dump")])
        let latest = try await homes.host.succeeds("restore", "latest", "--to", homes.host.folder + "/out")
        #expect(latest.contains("not in this snapshot: papers"), "\(latest)")
        try await homes.host.succeeds("restore", "--all", "--to", "/")
        #expect(try String(contentsOfFile: papers + "/file", encoding: .utf8) == "the content of papers")
        #expect(try String(contentsOfFile: photos + "/file", encoding: .utf8) == "the content of photos")
        #expect(!FileManager.default.fileExists(atPath: ran), "the schedule ran before the set was restored")
        try await homes.host.succeeds("backup", "dump")
        #expect(try await homes.host.gaps() == [])
        await garden.stop()
        await homes.host.stop()
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aRemovedMemberStaysOut() async throws {
        let homes = try await Households()
        try await homes.host.start()
        let garden = try await homes.member("garden").node
        try await homes.host.succeeds("backup", try homes.source("papers"))
        await garden.stop()
        let shed = try await homes.member("shed").node
        await shed.stop()
        // Both keep a roster that lists the shed.
        try await garden.start()
        #expect(try await garden.friends().map(\.name).contains("shed"))
        try await homes.host.succeeds("friends", "remove", "shed")
        try await eventually("holders know of the removal") {
            try await homes.host.run("custody", "log", "--json").lines(CustodyEntryReport.self)
                .contains { $0.kind == "member.expelled" && $0.number != nil }
        }
        try await homes.loseHost()
        _ = try await homes.recoverHost()
        try await homes.host.start()
        #expect(try await homes.host.friends().map(\.name) == ["garden"])
        #expect(try await shed.run("backup", try homes.source("tools")).exit == .code(20))
        await garden.stop()
        await homes.host.stop()
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aRecoveredMemberKeepsItsNameAndQuota() async throws {
        let homes = try await Households()
        try await homes.host.start()
        let (garden, advice) = try await homes.member("garden")
        #expect(advice.contains("quloud invite garden --replace"), "\(advice)")
        #expect(advice.contains("quloud join \(homes.address) CODE --recover"), "\(advice)")
        try await homes.host.succeeds("grant", "garden", "50MiB")
        try await garden.succeeds("backup", try homes.source("seeds"))
        try await homes.host.succeeds("backup", try homes.source("papers"))
        let lost = try await garden.status().node
        await garden.stop()
        try FileManager.default.removeItem(atPath: garden.folder)

        let again = homes.machine("new-garden")
        try homes.folder.write("words", shownWords(in: advice).joined(separator: " "))
        let (words, data) = (["--words-file", homes.folder.path + "/words"], ["--data-dir", again.data])
        let uninvited = try await again.run(["recover", "--broker", "tls://" + homes.address] + words + data)
        #expect(uninvited.exit == .code(20) && uninvited.text.contains("CODE --recover"), "\(uninvited)")
        let code = try await homes.code("garden", "--replace")
        let recovered = try await again.run(["join", homes.address, code, "--recover"] + words + data)
        try #require(recovered.exit == .code(0) && recovered.text.contains("replicas = 1"), "\(recovered)")
        #expect(try await homes.host.replicas(on: lost) == 0)
        try await again.start()
        try await eventually("the usage is booked to the new machine") {
            try await homes.host.friends().first?.keptHereBytes ?? 0 > 0
        }
        let friends = try await homes.host.friends()
        #expect(friends.map(\.name) == ["garden"] && friends.first?.node != lost)
        #expect(friends.first?.grantBytes == Int64(50 << 20))
        await again.stop()
        await homes.host.stop()
    }

    @Test(.timeLimit(.minutes(10))) func newWordsFindTheFriends() async throws {
        let homes = try await Households()
        try await homes.host.start()
        let garden = try await homes.member("garden").node
        try await homes.host.succeeds("backup", try homes.source("papers"))
        await homes.host.stop()
        var said = try await homes.rotate()
        // On a slow machine the friend may reconnect too late for the command, which then has to say so.
        if said.contains("do NOT destroy") {
            try await homes.host.start()
            try await eventually("the friend keeps the key") { try await homes.host.gaps() == [] }
        }
        #expect(try await homes.host.gaps() == [])
        try await homes.loseHost()
        said = try await homes.recoverHost()
        #expect(said.contains("a member returned the broker's key") && said.contains("1 snapshot"), "\(said)")
        // The friend is still reconnecting.
        try await homes.host.start()
        try await homes.host.succeeds("restore", "--all", "--to", homes.host.folder + "/out")
        await garden.stop()
        await homes.host.stop()
    }

    /// The words change while no friend is online to keep the broker's key for the new ones.
    @Test(.longForm, .timeLimit(.minutes(10))) func theFirstWordsStandInForAFriendThatKeepsNoKey() async throws {
        let homes = try await Households()
        try homes.folder.write("first-words", homes.words.joined(separator: " "))
        try await homes.host.start()
        let garden = try await homes.member("garden").node
        try await homes.host.succeeds("backup", try homes.source("papers"))
        await homes.host.stop()
        _ = try await homes.rotate()
        await garden.stop()
        try FileManager.default.removeItem(atPath: garden.data + "/fabric.escrow")
        try await homes.loseHost()
        async let said = homes.recoverHost("--old-words-file", homes.folder.path + "/first-words")
        try await garden.start()
        #expect(try await said.contains("1 snapshot"))
        await garden.stop()
    }
}

/// The words of a numbered grid, in order.
private func shownWords(in text: String) -> [String] {
    let tokens = text.split(whereSeparator: \.isWhitespace).map(String.init)
    return (1...24).compactMap { number in zip(tokens, tokens.dropFirst()).first { $0.0 == "\(number)." }?.1 }
}

extension Node {
    @discardableResult
    fileprivate func succeeds(_ arguments: String...) async throws -> String {
        let outcome = try await run(arguments)
        try #require(outcome.exit == .code(0), "\(outcome)")
        return outcome.text
    }

    fileprivate func gaps() async throws -> [RecoveryGap]? { try await status().machine.recoveryGaps }

    fileprivate func friends() async throws -> [FriendReport] {
        try await run("friends", "--json").object(FriendsReport.self).friends
    }

    /// Those that count as copies.
    fileprivate func replicas(on node: String) async throws -> Int {
        let holders = try await status().owner?.holders ?? []
        return holders.filter { $0.node == node }.reduce(0) { $0 + $1.valid + $1.unproved + $1.suspect }
    }
}
