import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud custody`: the log that says what was done with this owner's data.
enum CustodyCommand {
    static let definition = CommandDefinition(
        name: "custody", summary: "show or verify the log of operations on your data",
        options: [Option("last", value: "N")],
        help: """
            Usage: quloud custody log [NAME] [--last N]
                   quloud custody verify [NAME [HASH...]]

            The custody log is a tamper-evident record of operations on your data: backups, restores,
            forgotten snapshots, key rotations, and members joining or leaving.

            log         lists the entries, newest first; with NAME, only those about that backup set, vault,
                        event log or peer
            verify      reads the whole log and compares it with its signed checkpoint. With NAME, also
                        checks that the versions of that backup set, database or event log form an unbroken
                        sequence. With hashes that you recorded earlier, checks that those versions are in
                        the sequence, in order and without a gap

            Options:
              --last N            log: maximum number of entries, 1 to 100000 (default: 30)

            Examples:
              quloud custody log photos
              quloud custody verify
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let limit = try arguments.number("last", in: 1...100_000)
        switch action {
        case "log": return CustodyLogCommand(about: try arguments.nextIfAny("NAME"), limit: limit)
        case "verify":
            guard limit == nil else {
                throw UsageError("--last applies only to `quloud custody log`", hint: arguments.helpHint)
            }
            let name = try arguments.nextIfAny("NAME")
            var hashes: [String] = []
            while let hash = try arguments.nextIfAny("HASH") { hashes.append(hash) }
            return VerifyCustodyCommand(chain: name, hashes: hashes)
        case let other: throw UsageError("custody: unknown action \"\(other)\"", hint: arguments.helpHint)
        }
    }
}

struct CustodyLogCommand: Command {
    var about: String?
    var limit: Int?

    func run(_ session: Session) async throws {
        let entries = try await session.perform(CustodyLogRequest(about: about, limit: limit ?? 30))
        for entry in entries where session.options.json { session.output.result(entry, text: "") }
        session.output.text(entries.text(.current))
    }
}

struct VerifyCustodyCommand: Command {
    var chain: String?
    var hashes: [String] = []

    func run(_ session: Session) async throws {
        let report = try await session.perform(VerifyCustodyRequest(chain: chain, hashes: hashes))
        try session.conclude(report, text: report.text, report.loss)
    }
}

/// `quloud pointer`: where names lead.
struct PointerCommand: Command {
    var name: String

    static let definition = CommandDefinition(
        name: "pointer", summary: "show the newest version of a backup set or database",
        options: [],
        help: """
            Usage: quloud pointer show NAME

            Shows the newest version of a backup set or database: its number, its SHA-256 hash, and the
            custody log entry that records it.

            Examples:
              quloud pointer show photos
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        guard action == "show" else {
            throw UsageError("pointer: unknown action \"\(action)\"", hint: arguments.helpHint)
        }
        return PointerCommand(name: try arguments.next("NAME"))
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(PointerRequest(name))
        session.output.result(report, text: report.text(.current))
    }
}
