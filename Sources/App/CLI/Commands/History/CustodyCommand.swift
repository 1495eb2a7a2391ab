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
                        event log or member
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
        case "log":
            let request = CustodyLogRequest(about: try arguments.nextIfAny("NAME"), limit: limit ?? 30)
            return OperationCommand(request, list: { $0.text(.current) })
        case "verify":
            try arguments.require(["last": ["log"]], for: action)
            let name = try arguments.nextIfAny("NAME")
            let request = VerifyCustodyRequest(chain: name, hashes: try arguments.words("HASH"))
            return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.loss })
        case let other: throw arguments.unknown(action: other)
        }
    }
}

/// `quloud pointer`: where names lead.
enum PointerCommand {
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
        guard action == "show" else { throw arguments.unknown(action: action) }
        return OperationCommand(PointerRequest(try arguments.next("NAME")), result: { $0.text(.current) })
    }
}
