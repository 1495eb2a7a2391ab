import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudRooms
import QuloudServices
import QuloudSystem

/// `quloud table`: sums of rows that friends select without reading them.
enum TableCommand: Command {
    case put(String, file: RawText, TableReading, encoding: CodePage?, evaluators: [String])
    case query(QueryTableRequest)
    case list
    case drop(String)

    private static let homes = [
        "category": ["put"], "amount": ["put"], "decimal": ["put"], "at": ["put", "query"], "where": ["query"],
        "encoding": ["put"], "no-header": ["put"], "last-row": ["put"],
    ]

    static let definition = CommandDefinition(
        name: "table", summary: "add up rows that other members select without reading them",
        options: [
            Option("category", value: "COLUMN"), Option("amount", value: "COLUMN"), Option("decimal", value: "MARK"),
            Option("encoding", value: "NAME"), Option("no-header"), Option("last-row", value: "KIND"),
            Option("at", value: "NAME", isRepeatable: true),
            Option("where", value: "COLUMN=VALUES", isRepeatable: true),
        ],
        help: """
            Usage: quloud table put NAME FILE --category COLUMN --amount COLUMN --at NAME NAME...
                   quloud table query NAME [--where COLUMN=VALUES]... [--at NAME NAME...]
                   quloud table list
                   quloud table drop NAME

            A table has a category and an amount in each row. Two evaluators select the rows of some
            categories, without learning the rows, the query or the result. Your node decrypts those rows'
            amounts, counts them and adds them up. You and the evaluators need `quloud bfv setup`, and they
            need your name in [tables] evaluate_for.

              put         encrypt two columns of a CSV file, and store them. It replaces a table of that name
              query       have two evaluators select rows, compare their results, then decrypt and add
              list        list the tables
              drop        forget a table; `quloud prune` then frees its space

            Options:
              --category COLUMN      put: the column to select by, with at most 2,000 different values
              --amount COLUMN        put: the column to add up. Nothing is rounded
              --decimal MARK         put: "point" or "comma", for amounts such as 1,234 that could be either
              --encoding NAME        put: the file's encoding, such as windows-1250, as `iconv -l` lists it
              --no-header            put: the file has no header; give each COLUMN as a number, from 1
              --last-row KIND        put: "total" leaves the last amount out, and "data" counts it
              --at NAME NAME...      put: 2 to 8 evaluators. query: ask these instead
              --where COLUMN=VALUES  query: the categories, with commas between them (default: all)

            Examples:
              quloud table put expenses expenses.csv --category kind --amount cents --at ben carl
              quloud table query expenses --where kind=food,rent
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        try arguments.require(homes, for: action)
        switch action {
        case "put": return try put(&arguments)
        case "query":
            var request = QueryTableRequest(try arguments.next("NAME"))
            (request.conditions, request.evaluators) = (
                arguments.values("where").map(\.text), try arguments.names("at")
            )
            return TableCommand.query(request)
        case "list": return TableCommand.list
        case "drop": return TableCommand.drop(try arguments.next("NAME"))
        default: throw arguments.unknown(action: action)
        }
    }

    private static func put(_ arguments: inout Arguments) throws(UsageError) -> TableCommand {
        let (name, file) = (try arguments.next("NAME"), try arguments.nextPath("FILE"))
        let category = try arguments.required("category", called: "COLUMN").text
        let amount = try arguments.required("amount", called: "COLUMN").text
        let mark = arguments.value("decimal").map {
            Amount.Mark(rawValue: [".": "point", ",": "comma"][$0] ?? $0.folded)
        }
        guard mark != .some(nil) else {
            throw UsageError("--decimal takes \"point\" or \"comma\"", hint: arguments.helpHint)
        }
        guard category.folded != amount.folded else {
            throw UsageError("--category and --amount name the same column", hint: arguments.helpHint)
        }
        var reading = TableReading(category: category, amount: amount, mark: mark ?? nil)
        reading.hasHeader = !arguments.flag("no-header")
        guard reading.hasHeader || [category, amount].allSatisfy({ Int($0) ?? 0 > 0 }) else {
            throw UsageError("with --no-header, columns are numbers from 1", hint: "write `--category 2 --amount 4`")
        }
        reading.lastRow = arguments.value("last-row").flatMap { TotalRule.Meaning(rawValue: $0.folded) }
        guard reading.lastRow != nil || !arguments.flag("last-row") else {
            throw UsageError("--last-row takes \"total\" or \"data\"", hint: arguments.helpHint)
        }
        let encoding = arguments.value("encoding").flatMap(CodePage.init)
        guard encoding != nil || !arguments.flag("encoding") else {
            throw UsageError("--encoding names an unknown encoding", hint: "`iconv -l` lists the names")
        }
        return .put(name, file: file, reading, encoding: encoding, evaluators: try arguments.names("at"))
    }

    func run(_ session: Session) async throws {
        switch self {
        case .put(let name, let file, let reading, let encoding, let evaluators):
            let table = try await Self.table(in: file, reading, encoding, session)
            let put = PutTableRequest(name, table.shape, at: evaluators)
            let report = try await session.asking { node, emit in
                for part in StageRowsRequest.all(of: table, for: put) { _ = try await node.perform(part, emit: emit) }
                return try await node.perform(put, emit: emit)
            }.get()
            try session.conclude(report, text: report.text, report.shortfall)
        case .query(let request):
            let report = try await session.perform(request).get()
            session.output.result(report, text: report.text)
        case .list:
            let reports = try await session.perform(TablesRequest()).get()
            if reports.isEmpty {
                session.output.note("no tables")
            } else {
                session.output.list(reports, text: reports.text(.current))
            }
        case .drop(let name):
            let report = try await session.perform(DropTableRequest(name)).get()
            try session.conclude(
                report, text: "dropped table \(SafeText.line(name)); `quloud prune` frees its space", nil)
        }
    }

    private static func table(in file: RawText, _ reading: TableReading, _ encoding: CodePage?, _ session: Session)
        async throws -> PlainTable
    {
        let configuration = try session.existingNode().configuration
        let bytes = try BoundedFile.read(session.absolute(file).text, sizeMax: CSVFile.sizeMax)
        do {
            let csv = try CSVFile(bytes, encoding: encoding)
            let table = try await RoomExtension.table(in: csv, reading, configuration)
            for doubt in table.doubts { session.warn("\(file): \(doubt)") }
            return table
        } catch let failure as Failure {
            throw Failure(failure.kind, "\(file): \(failure.message)", hint: failure.hint)
        }
    }
}

extension Session {
    /// Also with `--json`, because a script must not miss a guess about its data.
    fileprivate func warn(_ text: String) {
        EventReporter(output, entries: { _ in }).show(.note(NoteReport(isWarning: true, text: text)))
    }
}
