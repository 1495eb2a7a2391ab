import Foundation
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Friends that come with a code, and go.
@Suite struct JoinTests {
    private static let everywhere = [
        "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
    ]

    /// Runs `body` with a node whose broker is there for others, by each server that is here.
    private static func withHub(_ server: String, _ body: (Node, TestFolder) async throws -> Void) async throws {
        let folder = try TestFolder()
        let hub = Node(
            "hub", in: folder,
            everywhere.merging(["QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1", "QULOUD_BROKER_SERVER": server]) { $1 })
        try await hub.make("--quorum", "1")
        try await hub.start()
        do { try await body(hub, folder) } catch {
            await hub.stop()
            throw error
        }
        await hub.stop()
    }

    private func invite(_ name: String, at hub: Node) async throws -> InviteReport {
        try await hub.run("invite", name, "--ticket", "--json").object(InviteReport.self)
    }

    /// With a code of two words, which the command waits for.
    private func speak(_ name: String, at hub: Node) async throws -> (Running, InviteReport) {
        let inviting = try await hub.begin("invite", name, "--json")
        var code: InviteReport?
        try await eventually("there is a code") {
            code = try? inviting.soFar().object(InviteReport.self)
            return code != nil
        }
        return (inviting, try #require(code))
    }

    @Test(.longForm, .timeLimit(.minutes(10)), arguments: NATSServers.all)
    func twoMachinesAreFriendsInTwoCommands(server: String) async throws {
        try await Self.withHub(server) { hub, folder in
            let (inviting, invitation) = try await speak("garden", at: hub)
            let garden = Node("garden", in: folder, Self.everywhere)
            let joined = try await garden.run(
                "join", invitation.address, invitation.code, "--data-dir", garden.data, "--quorum", "1")
            #expect(
                joined.exit == .code(0) && joined.text.contains("Your recovery phrase")
                    && joined.text.contains("24 words"), "\(joined)")
            #expect(await inviting.outcome().exit == .code(0))
            try await garden.start()
            let documents = try Documents(at: folder.path + "/documents", megabytes: 1)
            for node in [hub, garden] {
                let backup = try await node.run("backup", documents.path)
                #expect(backup.exit == .code(0), "\(backup)")
                #expect(try await node.run("audit", "--all").exit == .code(0))
                let restored = try await node.run("restore", "latest", "--to", node.folder + "/out")
                #expect(restored.exit == .code(0), "\(restored)")
            }
            // Each may look after the other's copies, by a card that reads and deletes nothing.
            let card = folder.path + "/card"
            #expect(try await hub.run("audit", "--write-card", card).exit == .code(0))
            let proved = try await garden.run("audit", "--card", card)
            #expect(proved.exit == .code(0) && proved.text.contains("from an audit token written"), "\(proved)")
            // What it may fill is counted, and it hears of its own limit only.
            #expect(
                try await hub.run("friends", "--json").object(FriendsReport.self).friends[0].keptHereBytes ?? 0 > 1
                    << 20)
            let grant = try await hub.run("grant", "garden", "1MiB")
            #expect(grant.exit == .code(0) && grant.text.contains("The excess stays"), "\(grant)")
            try documents.write("more", (0..<200_000).map { UInt8(truncatingIfNeeded: $0 &* $0 >> 7) })
            let over = try await garden.run("backup", documents.path)
            #expect(over.exit == .code(3), "\(over)")
            #expect(try await hub.run("grant", "garden", "usual").exit == .code(0))
            #expect(try await garden.run("backup", documents.path).exit == .code(0))
            // An invitation that nobody takes up is taken back.
            _ = try await invite("nobody", at: hub)
            #expect(try await hub.run("friends").text.contains("nobody is invited until"))
            #expect(try await hub.run("friends", "remove", "nobody").text.contains("cancelled the invitation"))
            // Whoever has friends does not go away by mistake.
            let away = try await hub.run("join", "127.0.0.1:4222", "7-river-ladder")
            #expect(away.exit == .code(2) && away.text.contains("runs the broker for garden"), "\(away)")
            // It is let go: its login ends, what it had counts no longer, and the others go on.
            let removed = try await hub.run("friends", "remove", "garden", "--force")
            #expect(removed.exit == .code(0) && removed.text.contains("of your chunks"), "\(removed)")
            try await eventually("it is out") { garden.log.contains("lost the connection to the broker") }
            await garden.stop()
            #expect(try await hub.run("friends").text.contains("no members have joined"))
        }
    }

    @Test(.timeLimit(.minutes(10))) func wrongCodesAreOneTryAndSaySo() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            let (inviting, invitation) = try await speak("garden", at: hub)
            let garden = Node("garden", in: folder, Self.everywhere)
            func join(_ code: String) async throws -> Outcome {
                try await garden.run("join", invitation.address, code, "--data-dir", garden.data)
            }
            let wrong = try await join("\(invitation.number)-zoo-abandon")
            #expect(wrong.exit == .code(12) && wrong.text.contains("the invite code is wrong"), "\(wrong)")
            #expect(!FileManager.default.fileExists(atPath: garden.data + "/node.key"))
            let told = await inviting.outcome()
            #expect(told.exit == .code(12) && told.text.contains("a wrong code was entered"), "\(told)")
            let late = try await join(invitation.code)
            #expect(late.exit == .code(10) && late.text.contains("this invite code is not valid"), "\(late)")
            // Nobody joins a broker that is for this machine alone.
            #expect(try await join("7-river").exit == .code(2))
        }
    }

    /// A node with a broker of its own goes to a friend's, and keeps its keys.
    @Test(.longForm, .timeLimit(.minutes(10))) func aNodeThatIsThereMovesToAFriend() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            let garden = Node("garden", in: folder, Self.everywhere)
            try await garden.make("--quorum", "1")
            try await garden.start()
            let before = try await garden.run("status", "--json").object(StatusReport.self).node
            let invitation = try await invite("garden", at: hub)
            let joined = try await garden.run("join", invitation.address, invitation.code)
            #expect(joined.exit == .code(0) && !joined.text.contains("recovery phrase"), "\(joined)")
            try folder.write("text", "text")
            let backup = try await garden.run("backup", folder.path + "/text")
            #expect(backup.exit == .code(0), "\(backup)")
            #expect(try await garden.run("status", "--json").object(StatusReport.self).node == before)
            await garden.stop()
        }
    }

    /// The machine that ran the broker is gone. Its 24 words, and the address that it had, bring broker, friends and data back.
    @Test(.longForm, .timeLimit(.minutes(10))) func aNodeThatIsThereTakesTheNumberOfReplicas() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            let garden = Node("garden", in: folder, Self.everywhere)
            try await garden.make()
            let printed = try await hub.must("invite", "garden", "--ticket").text
            let line = try #require(printed.split(separator: "\n").first { $0.hasPrefix("    sudo quloud join ") })
            let words = line.split(separator: " ").dropFirst(2).map(String.init)
            #expect(try await garden.run(words + ["--replicas", "1"]).exit == .code(0))
            #expect(try await garden.must("config", "get", "owner.replicas").text.hasPrefix("1"))
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func theBrokersMachineIsLost() async throws {
        let folder = try TestFolder()
        let address = "127.0.0.1:\(try NATSServerProcess.freePort())"
        let shared = Self.everywhere.merging(["QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"]) { $1 }
        let hub = Node("hub", in: folder, shared)
        let words = try await hub.make("--quorum", "1", "--listen", address)
        try await hub.start()
        var friends: [Node] = []
        for name in ["garden", "shed"] {
            let friend = Node(name, in: folder, Self.everywhere)
            let invitation = try await invite(name, at: hub)
            let joined = try await friend.run(
                "join", invitation.address, invitation.code, "--data-dir", friend.data, "--quorum", "1")
            #expect(joined.exit == .code(0), "\(joined)")
            try await friend.start()
            friends.append(friend)
        }
        let documents = try Documents(at: folder.path + "/documents", megabytes: 1)
        #expect(try await hub.run("backup", documents.path).exit == .code(0))
        // Friends know each other by name.
        try await eventually("garden knows") { try await friends[0].run("friends").text.contains("shed") }
        try await eventually("shed knows") { try await friends[1].run("friends").text.contains("garden") }
        await hub.stop(SIGKILL)
        try FileManager.default.removeItem(atPath: hub.folder)

        let again = Node("hub-2", in: folder, shared)
        try folder.write("words", words.joined(separator: " "))
        let recovered = try await again.run(
            "recover", "--words-file", folder.path + "/words", "--listen", address, "--data-dir", again.data,
            "--quorum", "1")
        #expect(recovered.exit == .code(0), "\(recovered)")
        try await again.start()
        let restored = try await again.run("restore", "latest", "--to", again.folder + "/out")
        #expect(restored.exit == .code(0), "\(restored)")
        #expect(try description(of: again.folder + "/out" + documents.path) == description(of: documents.path))
        try await eventually("both are back") {
            let text = try await again.run("friends").text
            return text.contains("garden") && text.contains("shed")
        }
        let status = try await again.run("status")
        #expect(status.text.contains("garden") || status.text.contains("shed"), "\(status)")
        for friend in friends {
            let backup = try await friend.run("backup", documents.path)
            #expect(backup.exit == .code(0), "\(backup)")
            await friend.stop()
        }
        await again.stop()
    }

    /// A friend's machine is lost: another invitation, and its own words.
    @Test(.longForm, .timeLimit(.minutes(10))) func aFriendComesBackWithItsWords() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            let garden = Node("garden", in: folder, Self.everywhere)
            let first = try await invite("garden", at: hub)
            let joined = try await garden.run(
                "join", first.address, first.code, "--data-dir", garden.data, "--quorum", "1", "--json")
            struct Made: Decodable { let words: [String] }
            let words = try joined.object(Made.self).words
            try folder.write("text", "text")
            #expect(try await garden.run("backup", folder.path + "/text").exit == .code(0))
            try FileManager.default.removeItem(atPath: garden.folder)

            let again = Node("garden-2", in: folder, Self.everywhere)
            try folder.write("words", words.joined(separator: " "))
            let second = try await invite("garden-2", at: hub)
            let recovered = try await again.run(
                "join", second.address, second.code, "--data-dir", again.data, "--quorum", "1", "--recover",
                "--words-file", folder.path + "/words")
            #expect(recovered.exit == .code(0), "\(recovered)")
            let restored = try await again.run("restore", "latest", "--to", again.folder + "/out")
            #expect(restored.exit == .code(0), "\(restored)")
        }
    }

    /// Who leaves has its own broker again; the friend's no longer knows it.
    @Test(.timeLimit(.minutes(10))) func whoLeavesIsGone() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            let garden = Node("garden", in: folder, Self.everywhere)
            let invitation = try await invite("garden", at: hub)
            _ = try await garden.run(
                "join", invitation.address, invitation.code, "--data-dir", garden.data, "--quorum", "1")
            try await garden.start()
            try folder.write("text", "text")
            #expect(try await hub.run("backup", folder.path + "/text").exit == .code(0))
            let needed = try await garden.run("leave")
            #expect(needed.exit == .code(3) && needed.text.contains("members still need"), "\(needed)")
            let left = try await garden.run("leave", "--force")
            #expect(left.exit == .code(0) && left.text.contains("left the network"), "\(left)")
            try await eventually("nobody is there") {
                try await hub.run("friends").text.contains("no members have joined")
            }
            let again = try await garden.run("leave")
            #expect(again.exit == .code(10), "\(again)")
            await garden.stop()
        }
    }

    /// Both sides go on, and the one that was let go is told why it cannot.
    @Test(.longForm, .timeLimit(.minutes(10))) func aMemberIsLetGoInTheMiddleOfABackup() async throws {
        try await Self.withHub(try #require(NATSServers.all.first)) { hub, folder in
            var friends: [Node] = []
            for name in ["garden", "shed"] {
                // However fast the machine, the garden's backup is still running when the garden is removed.
                let friend = Node(
                    name, in: folder,
                    Self.everywhere.merging(name == "garden" ? ["QULOUD_LIMITS_UP": "2 Mbit/s"] : [:]) { $1 })
                let invitation = try await invite(name, at: hub)
                _ = try await friend.run(
                    "join", invitation.address, invitation.code, "--data-dir", friend.data, "--quorum", "1")
                try await friend.start()
                friends.append(friend)
            }
            let documents = try Documents(at: folder.path + "/documents", megabytes: 40)
            let (ours, theirs) = (
                try await hub.begin("backup", documents.path), try await friends[0].begin("backup", documents.path)
            )
            try await Task.sleep(for: .milliseconds(700))
            #expect(try await hub.run("friends", "remove", "garden", "--force").exit == .code(0))
            let (our, their) = (await ours.outcome(), await theirs.outcome())
            #expect(our.exit == .code(0), "\(our)")
            #expect(their.exit == .code(20) && their.text.contains("no longer accepts this node"), "\(their)")
            // What only the garden had by then is placed anew: by itself in a moment, and now for those who do not want to wait.
            let heal = try await hub.run("heal")
            #expect(heal.exit == .code(0), "\(heal)")
            let restored = try await hub.run("restore", "latest", "--to", hub.folder + "/out")
            #expect(restored.exit == .code(0), "\(restored)")
            for friend in friends { await friend.stop() }
        }
    }
}
