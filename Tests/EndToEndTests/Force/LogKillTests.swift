import Foundation
import Glibc
import QuloudEventLogs
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

extension ForceOnProcesses {
    /// kill -9, at random moments of appends of batches that go to holders, and of trimming.
    @Suite(.longForm) struct LogKillTests {
        @Test(.timeLimit(.minutes(10))) func everyEventThatWasTakenIsThereOnce() async throws {
            try await Trial.run { trial in
                try await Fleet.with(holders: 2, quorum: 2, owner: ["QULOUD_LOG_BATCH_EVENTS": "300"]) { fleet in
                    let owner = fleet.owner
                    _ = try await owner.run("log", "append", "other", "{}", "--send")
                    // One command all the while: it waits for the node each time, and repeats what was not answered.
                    let writer = try await Program.start(
                        ["-c", Self.writing(to: owner)], output: fleet.folder.path + "/answers", home: owner.folder,
                        owner.settings, program: "/bin/bash")
                    for _ in 0..<trial.rounds(3, long: 50) {
                        try await trial.pause(upTo: .milliseconds(700))
                        let sending = try await owner.begin("log", "append", "other", "{}", "--send", "--json")
                        let trimming = try await owner.begin("log", "trim", "other", "--before", Date().ISO8601Format())
                        try await trial.pause(upTo: .milliseconds(900))
                        await owner.stop(SIGKILL)
                        // Or it would work in the node's place.
                        for command in [sending, trimming] { command.process.signal(SIGKILL) }
                        for command in [sending, trimming] { _ = await command.outcome() }
                        try await owner.start()
                    }
                    try "".write(toFile: fleet.folder.path + "/enough", atomically: true, encoding: .utf8)
                    let exit = await writer.wait()
                    let answers = try String(contentsOfFile: fleet.folder.path + "/answers", encoding: .utf8)
                    try require(exit == .code(0), "the writer ended with \(exit): \(answers.suffix(500))")
                    try await check(owner, answers)
                }
            }
        }

        /// Numbers its events until a file is there.
        private static func writing(to owner: Node) -> String {
            """
            n=0
            while [ ! -e \(owner.folder)/../enough ]; do
                for i in $(seq 20); do n=$((n + 1)); echo "{\\"n\\":$n}"; done
                sleep 0.02
            done | \(Program.path) log append trail --json --config \(owner.configuration)
            """
        }

        private func check(_ owner: Node, _ answers: String) async throws {
            let outcome = Outcome(arguments: [], exit: .code(0), text: answers)
            let taken = outcome.lines(LogAppendReport.self)
            let last = Int(taken.last?.last ?? 0)
            // The answers are one behind the other, so none was taken twice.
            try require(taken.first?.first == 1, "the first event is not 1: \(answers.prefix(300))")
            for (one, next) in zip(taken, taken.dropFirst()) {
                try require(next.first == one.last + 1, "event \(next.first) came after \(one.last)")
            }
            let found = try await owner.run("log", "query", "trail", "--json").lines(LogTests.Line.self)
            try require(found.map(\.number) == Array(1...last), "\(found.count) of \(last) events were found")
            try require(found.compactMap(\.event.n) == Array(1...last), "events are not in their order")
            let sent = try await owner.run("log", "append", "trail", "{}", "--send")
            try require(sent.exit == .code(0), "\(sent)")
            for log in ["trail", "other"] {
                let verified = try await owner.run("log", "verify", log, "--json")
                try require(verified.exit == .code(0), "\(verified)")
            }
            for command in [["log", "trim", "other", "--before", Date().ISO8601Format()], ["custody", "verify"]] {
                let done = try await owner.run(command)
                try require(done.exit == .code(0), "\(done)")
            }
        }
    }
}
