import QuloudCore

/// Finds a CSV file's encoding, separator and header. The engine splits it, with Python's csv module.
package struct CSVFile: Sendable {
    package static let sizeMax = 32 << 20
    private static let titleRowsMax = 100
    /// The engine holds all cells in memory. Empty rows and titles come on top of a table's rows.
    private static let linesMax = PlainTable.rowsMax + PlainTable.rowsMax / 10
    private static let cellsMax = 8_000_000
    /// What Windows-1252 has at 0x80 to 0x9F. Its other bytes are Unicode's first code points.
    private static let windows = Array("€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)

    private let text: [UInt8]
    /// It is neither UTF-8 nor UTF-16, and is read as Excel writes it in Western Europe and the Americas.
    package let isWindows1252: Bool

    package init(_ bytes: [UInt8]) throws(Failure) {
        let text = TextFile.utf8(bytes)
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
        isWindows1252 = String(validating: text, as: UTF8.self) == nil
        self.text =
            isWindows1252
            ? text.flatMap { Array((0x80...0x9F ~= $0 ? Self.windows[Int($0) - 0x80] : Unicode.Scalar($0)).utf8) }
            : text
    }

    package func table(_ reading: TableReading, _ bfv: BFV) async throws -> PlainTable {
        var widest: [String] = []
        for delimiter in ";\t,|".utf8 where text.contains(delimiter) {
            let top = try await bfv.rows(of: text, delimiter: delimiter, limit: Self.titleRowsMax).rows
            guard let header = reading.header(in: top) else {
                if let row = top.first(where: { $0.count > max(1, widest.count) }) { widest = row }
                continue
            }
            let csv = try await bfv.rows(of: text, delimiter: delimiter, limit: .max)
            var table = try reading.table(of: csv, header: header)
            table.doubts = Self.swallowedRows(in: csv.rows, below: header, delimiter: delimiter)
            return table
        }
        throw Failure(
            .usage, "no row has the columns \(reading.categoryColumn) and \(reading.amountColumn)",
            hint: widest.isEmpty
                ? "the file needs a header, with commas, semicolons or tabs between its columns"
                : "the header seems to be: \(widest.joined(separator: ", ").plain(sizeMax: 300))")
    }

    /// Two stray quotation marks turn the rows between them into one cell.
    private static func swallowedRows(in rows: [[String]], below header: Int, delimiter: UInt8) -> [String] {
        let separators = rows[header].count - 1
        let doubtful = rows.indices.dropFirst(header + 1).lazy.filter { row in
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
