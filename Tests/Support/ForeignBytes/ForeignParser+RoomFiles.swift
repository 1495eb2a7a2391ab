import QuloudCore
import QuloudDaemon
import QuloudRooms

/// The files that people write for rooms, and the cells of their spreadsheets.
extension ForeignParser {
    static let roomFiles = [definitionFile, answerFile, amountCell, tableRows, packedTable]

    private static let definitionFile = ForeignParser("room-definition") {
        let short = """
            name = "r"
            answers = "sealed"
            join_until = "7d"
            filter.region = "north"
            attributes = { age = [1, 2] }
            criteria.age = [1]
            questions.q = { text = "Why?" }
            """
        return [short, DefinitionFile.example].map { Array($0.utf8) }
    } parse: { bytes in
        .promise(
            try DefinitionFile.plan(in: bytes, named: "room.toml", now: ForeignKeys.now).flaws.isEmpty, "it has a flaw")
    }

    private static let answerFile = ForeignParser("room-answer-file") {
        [Array("switch = \"No\"\nwhy = [\"noise\", \"cost\"]\nremarks = \"a \\\"b\\\"\\né\"\n".utf8)]
    } parse: { bytes in
        let answers = try AnswerFile.answers(in: bytes, named: "a.toml", to: sealedQuestions, isDraft: true)
        let template = Array(AnswerFile.template(for: sealedQuestions, answers, isSealed: true).utf8)
        return .promise(
            (try? AnswerFile.answers(in: template, named: "a.toml", to: sealedQuestions, isDraft: true)) == answers,
            "its template has other answers")
    }

    private static let amountCell = ForeignParser("amount-cell") {
        ["-1.234,50 €", "($1,234.5)", "CHF 4'294'967'295", ".000000001"].map { Array($0.utf8) }
    } parse: { bytes in
        guard let cell = AmountCell(String(decoding: bytes, as: UTF8.self)) else { return .refused }
        for amount in Amount.Mark.allCases.compactMap(cell.amount) {
            guard let units = amount.units(at: amount.scale) else { continue }
            let text = Amount.text(of: units, scale: amount.scale, decimals: amount.decimals)
            guard AmountCell(text)?.amount(with: .point) == amount else { return .broken("it is printed as \(text)") }
        }
        return .taken
    }

    /// The engine splits real files; here, each semicolon ends a cell.
    private static let tableRows = ForeignParser("table-rows") {
        [Array("Costs\nKind;Cents;Note\nfood;1.234,5;\n\nRENT;-7;x\nrent;0,25".utf8)]
    } parse: { bytes in
        let rows = bytes.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
            line.split(separator: 0x3B, omittingEmptySubsequences: false).map { String(decoding: $0, as: UTF8.self) }
        }
        let reading = TableReading(category: "kind", amount: "cents")
        guard let header = reading.header(in: rows) else { return .refused }
        var table = try reading.table(of: CSVRows(rows), header: header)
        table.doubts = []
        return .promise((try? PlainTable(table.shape, packed: table.packed)) == table, "the daemon would refuse it")
    }

    private static let packedTable = ForeignParser("packed-table") {
        var table = PlainTable()
        (table.categories, table.amounts) = ([0, 1], [Amount.range.lowerBound, Amount.range.upperBound])
        return [table.packed]
    } parse: { bytes in
        var shape = TableShape()
        (shape.categories, shape.rows) = (["food", "rent"], bytes.count / 10)
        let table = try PlainTable(shape, packed: bytes)
        return .promise(
            table.packed == bytes && table.amounts.allSatisfy(Amount.range.contains), "an amount is out of range")
    }
}
