import QuloudBrowsing
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem
import Synchronization

/// `quloud find`: in which snapshots something is.
struct FindCommand: Command {
    var patterns: [RawText]
    var set: String?
    var sizeMin: Int?
    /// The earliest modification time.
    var newerThan: Timestamp?
    var ignoresCase = false

    static let definition = CommandDefinition(
        name: "find", summary: "find files in all snapshots",
        options: [
            Option("ignore-case", letter: "i"), Option("set", value: "SET"), Option("size", value: "SIZE"),
            Option("newer", value: "TIME"),
        ],
        help: """
            Usage: quloud find PATTERN... [options]

            Lists each version of the matching files and folders, and the snapshots that contain it. A PATTERN
            without a slash matches names; one with a slash matches full paths. "*" and "?" match within a
            name, and "**" matches across folders.

            Options:
              --ignore-case, -i   match upper and lower case alike
              --set SET           search only the snapshots of this backup set
              --size SIZE         only files of at least this size, for example "100 MiB"
              --newer TIME        only entries modified since TIME, such as 30d, yesterday or 2026-11-01

            Examples:
              quloud find report.odt
              quloud find -i '*.jpg' --set photos --size "10 MiB"
              quloud find '/home/ada/**/notes*'
            """
    ) { arguments throws(UsageError) in
        var command = FindCommand(patterns: [try arguments.nextPath("PATTERN")])
        command.patterns += try arguments.paths("PATTERN")
        command.set = arguments.value("set")
        command.ignoresCase = arguments.flag("ignore-case")
        if let text = arguments.value("size") {
            command.sizeMin = try arguments.read(text, as: "--size", ByteSize.read)
        }
        command.newerThan = try arguments.moment("newer")?.lowerBound
        return command
    }
}

extension FindCommand {
    func run(_ session: Session) async throws {
        let output = session.output
        let rows = FoundTable(time: .current)
        let folder = session.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/var/tmp"
        let table = Mutex(SpooledTable(FoundTable.layout, in: folder))
        var request = FindRequest(
            patterns: patterns.map(session.expanded), set: set ?? "", sizeMin: sizeMin.map(Int64.init),
            newerThan: newerThan?.milliseconds)
        request.ignoresCase = ignoresCase
        let report = try await session.list(request) { entries in
            if session.options.json {
                for entry in entries { output.result(entry, text: "") }
            } else {
                table.withLock { table in for entry in entries { table.add(rows.row(entry)) } }
            }
        }
        try table.withLock { $0 }.write { output.text($0) }
        guard report.entries == 0 else { return }
        throw Failure(.notFound, "no matches in \(HumanText.count(report.snapshots, "snapshot"))", hint: noMatchHint)
    }

    private var noMatchHint: String {
        let pattern = patterns[0].text
        let forgotten = "run `quloud snapshots --forgotten` to list snapshots that `quloud undelete` may bring back"
        if pattern.contains("*"), !ignoresCase { return "add -i to ignore case, or \(forgotten)" }
        if pattern.contains("*") || pattern.hasPrefix("/") { return forgotten }
        if pattern.contains("/") { return "try '**/\(pattern)': a pattern with a slash must match the full path" }
        return "try '*\(pattern)*' to match part of a name, or \(forgotten)"
    }
}
