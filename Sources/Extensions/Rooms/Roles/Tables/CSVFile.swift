import QuloudCore
import QuloudServices
import QuloudSystem

/// Finds a CSV file's encoding, separator and header. The engine splits it, with Python's csv module.
package struct CSVFile: Sendable {
    package static let sizeMax = 32 << 20
    private static let titleRowsMax = 100
    /// The engine holds all cells in memory. Empty rows and titles come on top of a table's rows.
    private static let linesMax = PlainTable.rowsMax + PlainTable.rowsMax / 10
    private static let cellsMax = 8_000_000
    /// What spreadsheets and banks write instead of Unicode, the most widespread first.
    private static let legacyEncodings = [
        "Windows-1252", "Windows-1250", "Windows-1251", "Windows-1253", "Windows-1254", "Windows-1257", "CP932",
        "GB18030", "BIG5", "CP949",
    ]

    /// UTF-8, or an encoding that is yet to be found.
    private let bytes: [UInt8]

    package init(_ bytes: [UInt8], encoding: CodePage? = nil) throws(Failure) {
        guard let converted = encoding == nil ? bytes : encoding?.utf8(bytes) else {
            throw Failure(.usage, "the file is not text in \(encoding?.name ?? "")", hint: "correct --encoding")
        }
        let text = TextFile.utf8(converted)
        guard !text.contains(0) else {
            throw Failure(.usage, "the file is not CSV text", hint: "save the spreadsheet as CSV")
        }
        guard max(text.count { $0 == 0x0A }, text.count { $0 == 0x0D }) <= Self.linesMax else {
            throw Failure(
                .usage, "the file has too many lines: a table can have \(Wording.number(PlainTable.rowsMax)) rows",
                hint: "split the file into several tables")
        }
        guard ";\t,|".utf8.allSatisfy({ delimiter in text.count { $0 == delimiter } <= Self.cellsMax }) else {
            throw Failure(
                .usage, "the file has more than \(Wording.number(Self.cellsMax)) cells",
                hint: "remove the columns that you do not need, or split the file")
        }
        self.bytes = text
    }

    package func table(_ reading: TableReading, _ bfv: BFV) async throws -> PlainTable {
        let (text, guess) = try decoded(naming: [reading.categoryColumn, reading.amountColumn])
        var widest: [String] = []
        for delimiter in ";\t,|".utf8 where text.contains(delimiter) {
            let top = try await bfv.rows(of: text, delimiter: delimiter, limit: Self.titleRowsMax).rows
            let header = reading.hasHeader ? reading.header(in: top) : nil
            guard reading.hasHeader ? header != nil : reading.hasAmounts(top) else {
                if let row = top.first(where: { $0.count > max(1, widest.count) }) { widest = row }
                continue
            }
            let csv = try await bfv.rows(of: text, delimiter: delimiter, limit: .max)
            var table = try reading.table(of: csv, header: header)
            table.doubts += Self.swallowedRows(in: csv.rows, below: header, delimiter: delimiter)
            if let guess { table.doubts.append("it is not UTF-8, and is read as \(guess); --encoding overrides that") }
            return table
        }
        throw Self.lackOfColumns(reading, firstRow: widest, isGuessed: guess != nil)
    }

    /// Prefers a legacy encoding in which the columns' names can be found.
    private func decoded(naming columns: [String]) throws(Failure) -> (text: [UInt8], guess: String?) {
        if String(validating: bytes, as: UTF8.self) != nil { return (bytes, nil) }
        var first: (text: [UInt8], guess: String?)?
        for name in Self.legacyEncodings {
            guard let text = CodePage(name)?.utf8(bytes) else { continue }
            let top = String(decoding: text.prefix(16 << 10), as: UTF8.self).folded
            if columns.allSatisfy({ $0.allSatisfy(\.isASCII) || top.contains($0.folded) }) { return (text, name) }
            first = first ?? (text, name)
        }
        guard let first else {
            throw Failure(.usage, "the file's encoding is unknown", hint: "name it with --encoding, or save as UTF-8")
        }
        return first
    }

    private static func lackOfColumns(_ reading: TableReading, firstRow: [String], isGuessed: Bool) -> Failure {
        let message =
            reading.hasHeader
            ? "no row has the columns \(reading.categoryColumn) and \(reading.amountColumn)"
            : "no row has a column \(reading.categoryColumn) and an amount in column \(reading.amountColumn)"
        guard !firstRow.isEmpty else {
            return Failure(.usage, message, hint: "the file needs commas, semicolons or tabs between its columns")
        }
        var hints = ["the columns seem to be: \(firstRow.joined(separator: ", ").plain(sizeMax: 300))"]
        if reading.hasHeader { hints.append("if the file has no header, add --no-header and number the columns") }
        if isGuessed { hints.append("if letters are garbled, add --encoding") }
        return Failure(.usage, message, hint: hints.joined(separator: "; "))
    }

    /// Two stray quotation marks turn the rows between them into one cell.
    private static func swallowedRows(in rows: [[String]], below header: Int?, delimiter: UInt8) -> [String] {
        let separators = (header.map { rows[$0].count } ?? rows.lazy.map(\.count).max() ?? 0) - 1
        let doubtful = rows.indices.dropFirst(header.map { $0 + 1 } ?? 0).lazy.filter { row in
            rows[row].contains { cell in
                cell.utf8.split { $0 == 0x0A || $0 == 0x0D }.dropFirst()
                    .contains { $0.count { $0 == delimiter } >= separators }
            }
        }
        return doubtful.prefix(3).map {
            "row \($0 + 1): a cell in quotation marks has lines that look like rows, and they are not counted"
        }
    }
}
