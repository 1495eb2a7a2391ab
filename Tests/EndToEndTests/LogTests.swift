import Foundation
import Glibc
import QuloudEventLogs
import QuloudPresentation
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Event logs, as programs and people use them.
@Suite struct LogTests {
    struct Line: Decodable {
        struct Event: Decodable { let n: Int? }
        let number: Int
        let event: Event
    }

    @Test(.timeLimit(.minutes(10))) func eventsAreKeptFoundAndProved() async throws {
        try await Fleet.with(holders: 3, owner: ["QULOUD_LOG_BATCH_AFTER": "1d", "QULOUD_LOG_BATCH_EVENTS": "100000"]) {
            fleet in
            let owner = fleet.owner
            let first = try await owner.run("log", "append", "house", #"{"door":"garage","open":true,"n":1}"#)
            #expect(first.exit == .code(0) && first.text == "appended event 1 to log house\n", "\(first)")
            let lines = try await piping(
                "seq 2 2500 | sed 's/.*/{\"n\":&,\"ts\":1600000&}/'", to: "append house", owner)
            #expect(lines.exit == .code(0) && lines.text == "appended events 2 to 2500 to log house\n", "\(lines)")

            let waited = try await owner.run("log", "append", "house", #"{"n":2501}"#, "--send", "--json")
            #expect(waited.exit == .code(0), "\(waited)")
            let report = try waited.object(LogAppendReport.self)
            #expect(report.last == 2501 && report.root?.count == 64)
            #expect(try await owner.run("log", "list", "--json").object(LogReport.self).waiting == 0)
            _ = try await owner.run("log", "append", "house", #"{"n":2502,"door":"attic"}"#)

            let all = try await owner.run("log", "query", "house", "--json").lines(Line.self)
            #expect(all.map(\.number) == Array(1...2502) && all.compactMap(\.event.n) == Array(1...2502))
            let door = try await owner.run("log", "query", "house", "--where", "door=attic", "--json").lines(Line.self)
            #expect(door.map(\.number) == [2502])
            let tail = try await owner.run("log", "tail", "house", "--last", "3", "--json").lines(Line.self)
            #expect(tail.map(\.number) == [2500, 2501, 2502])

            let verified = try await owner.run("log", "verify", "house", "--json")
            #expect(verified.exit == .code(0), "\(verified)")
            #expect(try verified.object(LogVerifyReport.self).waiting == 1)
            try await prove(fleet)
            try await recover(fleet)
        }
    }

    /// Runs `quloud log` with what a line of a shell prints.
    private func piping(_ line: String, to command: String, _ node: Node) async throws -> Outcome {
        try await Program.shell(
            "\(line) | \(Program.path) log \(command) --config \(node.configuration)", home: node.folder, node.settings)
    }

    private func prove(_ fleet: Fleet) async throws {
        let proof = try await fleet.owner.run("log", "prove", "house", "12")
        #expect(proof.exit == .code(0), "\(proof)")
        try fleet.folder.write("proof", proof.text)
        let path = fleet.folder.path + "/proof"
        let checked = try await Program.run(["log", "check", path, "--json"], home: fleet.folder.path)
        #expect(checked.exit == .code(0), "\(checked)")
        #expect(try checked.object(ProvenEventReport.self).event.number == 12)
        try fleet.folder.write("proof", proof.text.replacing("event ", with: "event A", maxReplacements: 1))
        let wrong = try await Program.run(["log", "check", path], home: fleet.folder.path)
        #expect(wrong.exit != .code(0), "\(wrong)")
        let waits = try await fleet.owner.run("log", "prove", "house", "2502", "--json")
        #expect(waits.exit == .code(10), "\(waits)")
    }

    /// The node uploads its last event when it stops, and then the machine is gone.
    private func recover(_ fleet: Fleet) async throws {
        await fleet.owner.stop()
        let other = Node("other", in: fleet.folder, fleet.broker.settings)
        let recovered = try await fleet.recover(on: other)
        #expect(recovered.exit == .code(0), "\(recovered)")
        let all = try await other.run("log", "query", "house", "--json")
        #expect(all.lines(Line.self).map(\.number) == Array(1...2502), "\(all)")
        let next = try await other.run("log", "append", "house", #"{"n":2503}"#)
        #expect(next.text == "appended event 2503 to log house\n", "\(next)")
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func whatCannotBeTakenIsNamed() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let owner = fleet.owner
            let bad = try await piping("printf '{\"n\":1}\\n{\"n\":2}\\nhello\\n{\"n\":4}\\n'", to: "append a", owner)
            #expect(bad.exit == .code(2) && bad.text.contains("line 3"), "\(bad)")
            #expect(try await owner.run("log", "query", "a", "--json").lines(Line.self).map(\.number) == [1, 2])
            let text = try await piping("printf 'hello\\n{\"n\":4}'", to: "append a --text", owner)
            #expect(text.text == "appended events 3 to 4 to log a\n", "\(text)")
            let long = try await piping("head -c 400000 /dev/zero | tr '\\0' x", to: "append a", owner)
            #expect(long.exit == .code(2) && long.text.contains("size limit of 256 KiB is exceeded"), "\(long)")
            for arguments in [
                ["append", "a b", "{}"], ["append", "a", "{"], ["query", "a", "--from", "soon"],
                ["query", "a", "--where", "x"], ["prove", "a", "0"], ["append", "a", "{}", "--limit", "3"],
            ] {
                let wrong = try await owner.run(["log"] + arguments)
                #expect(wrong.exit == .code(2), "\(wrong)")
            }
            for arguments in [["query", "b"], ["verify", "b"], ["prove", "a", "99"]] {
                let missing = try await owner.run(["log"] + arguments)
                #expect(missing.exit == .code(10), "\(missing)")
            }
        }
    }

    /// Whoever follows a log sees events as they come.
    @Test(.longForm, .timeLimit(.minutes(10))) func aLogIsFollowed() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let owner = fleet.owner
            _ = try await owner.run("log", "append", "a", #"{"n":1}"#)
            let tail = try await owner.begin("log", "tail", "a", "-f", "--json")
            for number in 2...4 {
                _ = try await owner.run("log", "append", "a", "{\"n\":\(number)}")
                try await eventually("event \(number) is seen") {
                    try tail.soFar().lines(Line.self).map(\.number) == Array(1...number)
                }
            }
            tail.process.signal(SIGINT)
            _ = await tail.outcome()
        }
    }
}
