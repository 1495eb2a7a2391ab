import Foundation
import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Input that other programs write: backups of streams, and lines for event logs.
@Suite struct StreamTests {
    /// Runs a line in the fleet's folder, where `quloud` is the command on the owner's node.
    private func shell(_ fleet: Fleet, _ line: String) async throws -> Outcome {
        let function = "quloud() { '\(Program.path)' --config '\(fleet.owner.configuration)' \"$@\"; }"
        return try await Program.shell(
            "\(function); cd '\(fleet.folder.path)'; \(line)", home: fleet.owner.folder, fleet.owner.settings)
    }

    @Test(.timeLimit(.minutes(10)), arguments: [true, false])
    func onlyACompleteStreamBecomesASnapshot(nodeRuns: Bool) async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            if !nodeRuns { await fleet.owner.stop() }
            let command = "quloud backup --stdin-filename x --stdin-from-command --"
            let good = try await shell(
                fleet, "echo typed | \(command) sh -c 'cat; echo \"[$1]\"; echo aside >&2' sh ''")
            #expect(good.exit == .code(0) && good.text.contains("aside"), "\(good)")
            for (line, reason) in [
                ("false | quloud backup --stdin x", "the input is empty"),
                ("quloud backup --stdin x < /", "cannot read standard input"),
                ("\(command) true", "the input is empty"),
                ("\(command) sh -c 'seq 1 1500000; exit 7'", "exited with status 7"),
                ("\(command) sh -c 'seq 1 100; kill -KILL $$'", "was killed by signal 9"),
                ("\(command) ./missing", "cannot start ./missing"),
            ] {
                let refused = try await shell(fleet, line)
                #expect(refused.exit == .code(1) && refused.text.contains(reason), "\(refused)")
            }
            let label = try await shell(fleet, "echo a | quloud backup --stdin x --label $(printf %0256d 0)")
            #expect(label.exit == .code(2) && label.text.contains("longer than 255 bytes"), "\(label)")
            #expect(try await fleet.owner.run("snapshots", "--json").text.split(separator: "\n").count == 1)
            #expect(try await fleet.owner.run("dump", "latest", "/x").text == "typed\n[]\n")
        }
    }

    /// Root's command continues as the user of the node, but a database dump needs the caller's identity.
    @Test(.longForm, .timeLimit(.minutes(10)), .enabled(if: geteuid() == 0, "needs root"))
    func theProducerRunsAsTheCallingUser() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            await fleet.owner.stop()
            let outcome = try await shell(
                fleet,
                """
                chmod 711 .; chown -R 65534:65534 owner
                quloud backup -q --stdin-from-command -- sh -c 'id -u; echo ran >> runs' && quloud dump latest /stdin
                cat runs; find owner/data -uid 0
                """)
            #expect(outcome.text == "0\nran\n", "\(outcome)")
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aLongLineDoesNotEndATextStream() async throws {
        struct Line: Decodable {
            struct Event: Decodable {
                let text: String
                let continues: Bool?
            }
            let event: Event
        }
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let medium = String(repeating: "m", count: 40_000)
            let input = "first\n\(medium)\n" + String(repeating: "€\"", count: 110_000) + "\nlast\n"
            try fleet.folder.write("input", input)
            let append = try await shell(fleet, "quloud log append lines --text < input")
            #expect(append.exit == .code(0) && append.text.contains("line 3 is too long for one event"), "\(append)")
            let events = try await fleet.owner.run("log", "query", "lines", "--json").lines(Line.self).map(\.event)
            let joined = events.map { $0.text + ($0.continues == true ? "" : "\n") }.joined()
            let (isComplete, keepsMediumWhole) = (joined == input, events.contains { $0.text == medium })
            #expect(isComplete && keepsMediumWhole)
        }
    }
}
