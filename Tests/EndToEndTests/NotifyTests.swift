import Foundation
import Glibc
import QuloudCrypto
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// Somebody is told when something is wrong, once, and when it is over: by real servers and programs.
@Suite struct NotifyTests {
    @Test(.timeLimit(.minutes(10))) func aFailureIsToldOnceAndSoIsItsEndWhateverHappensToTheNode() async throws {
        let folder = try TestFolder()
        let receiver = try await Receiver(in: folder.path)
        let (node, holder) = try await nodes(in: folder, with: receiver)
        defer { withExtendedLifetime(holder) {} }

        // Messages get through, or it is said why not.
        let tests = try await node.run("notify", "test", "hook", "mail", "health")
        #expect(tests.exit == .code(0), "\(tests)")
        try receiver.answer("403")
        let refused = try await node.run("notify", "test", "hook")
        #expect(refused.exit == .code(1) && refused.text.contains("status 403: that is all"), "\(refused)")
        #expect(!refused.text.contains("secret-path"))
        try receiver.answer("200")

        // Its backup fails from the beginning.
        // One that was killed before it noted that a message got through sends it again, and says so by its id.
        func told() -> [[String: String]] {
            var ids: Set<String> = ["test"]
            return receiver.posts.filter { $0.path == "/secret-path" && $0.status == 200 }.map { $0.object() }
                .filter { $0["event"] != "test" && ids.insert($0["id"] ?? "test").inserted }
        }
        try await eventually("the failure is told") { !told().isEmpty }
        #expect(told()[0]["finding"] == "backup_failed" && told()[0]["about"] == "docs")
        #expect(told()[0]["event"] == "finding.began" && told()[0]["severity"] == "attention")
        try await eventually("the outside hears of it") { receiver.posts.contains { $0.path == "/ping/fail?a=b" } }

        // Killed and started again, the node knows what it has said.
        await node.stop(SIGKILL)
        let looks = receiver.posts.count { $0.path.hasPrefix("/ping") }
        try await node.start()
        try await eventually("it has looked again") { receiver.posts.count { $0.path.hasPrefix("/ping") } > looks }
        #expect(told().count == 1)

        // While nobody can be reached, it is over.
        try receiver.answer("500")
        try folder.write("fine", "")
        let backup = try await node.run("backup", "docs")
        #expect(backup.exit == .code(0), "\(backup)")
        try await eventually("the end is tried") {
            receiver.posts.contains { $0.status == 500 && $0.object()["event"] == "finding.ended" }
        }
        await node.stop(SIGKILL)
        try receiver.answer("200")
        try await node.start()
        try await eventually("the end is told") { told().count == 2 }
        #expect(told()[1]["event"] == "finding.ended" && told()[1]["finding"] == "backup_failed")
        try checkSignatures(receiver)

        var mails = ""
        try await eventually("the end is mailed") {
            mails = try String(contentsOfFile: folder.path + "/mails", encoding: .utf8)
            return mails.contains("resolved: the last backup of docs failed")
        }
        // After each kill one may come again.
        let subjects = mails.split(separator: "\n").filter { $0.hasPrefix("Subject: ") }
        #expect(Set(subjects).count == 3 && subjects.count <= 5, "\(mails)")
        #expect(
            mails.contains("the last backup of docs failed")
                && mails.contains("resolved: the last backup of docs failed"))
        // One hook hangs all the time, and the node still ends cleanly.
        #expect(await node.stop() == .code(0))
        let events = try await node.run("events", "--json").object([JournalEvent].self)
        #expect(
            events.filter { $0.event == "backup.failed" }.count == 1
                && events.contains { $0.event == "backup.finished" })
        #expect(!node.log.contains("secret-path") && !node.log.contains("sesame"))
    }

    /// One that keeps its chunks on a holder beside it, and backs up a set only once a file called `fine` is there.
    private func nodes(in folder: TestFolder, with receiver: Receiver) async throws -> (Node, holder: Node) {
        let everywhere = ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB"]
        mkdir(folder.path + "/bin", 0o755)
        try folder.write("bin/sendmail", "#!/bin/sh\ncat >> '\(folder.path)/mails'\n")
        chmod(folder.path + "/bin/sendmail", 0o755)
        let node = Node(
            "node", in: folder, everywhere.merging(["PATH": "\(folder.path)/bin:/usr/bin:/bin:/usr/sbin"]) { $1 })
        try await node.make("--quorum", "1")
        try folder.write("docs", "text")
        for (name, text) in [("secret", "sesame\n"), ("address", receiver.address + "/secret-path\n")] {
            try folder.write(name, text)
            chmod(folder.path + "/" + name, 0o600)
        }
        let more = """

            [[backup]]
            name = "docs"
            paths = "\(folder.path)/docs"
            schedule = "daily 02:30"
            before = "test -e '\(folder.path)/fine'"

            [[notify]]
            name = "hook"
            webhook = "\(folder.path)/address"
            secret_file = "\(folder.path)/secret"
            on = ["backup_failed", "recovered"]
            after = "0s"

            [[notify]]
            mail = "ada@example.org"
            on = ["backup_failed", "recovered"]
            after = "0s"

            [[notify]]
            command = "sleep 1000"
            after = "0s"

            [[notify]]
            name = "health"
            ping = "\(receiver.address)/ping?a=b"
            after = "0s"
            """
        let text = try String(contentsOfFile: node.configuration, encoding: .utf8)
        try (text + more + "\n").write(toFile: node.configuration, atomically: true, encoding: .utf8)
        try await node.start()
        let port = try String(contentsOfFile: node.data + "/broker/broker.port", encoding: .utf8)
        let login = [
            "QULOUD_FABRIC_USER": "quloud", "QULOUD_FABRIC_PASSWORD_FILE": node.data + "/broker/broker.password",
        ]
        let holder = Node("holder", in: folder, everywhere.merging(login) { $1 })
        let broker = "nats://127.0.0.1:" + port.trimmingCharacters(in: .whitespacesAndNewlines)
        try await holder.make("--no-owner", "--broker", broker)
        try await holder.start()
        return (node, holder)
    }

    private func checkSignatures(_ receiver: Receiver) throws {
        for post in receiver.posts where post.path == "/secret-path" {
            let signature = try #require(post.headers["Quloud-Signature"]).split(separator: ",").map {
                $0.split(separator: "=")[1]
            }
            let tag = HMACSHA256.authenticate(
                key: Array("sesame".utf8), parts: Array("\(signature[0]).".utf8), Array(post.body.utf8))
            #expect(tag.hex == signature[1])
        }
    }
}
