import QuloudCore
import QuloudServices

/// The records of a CSV file. Empty lines count, so that positions are a spreadsheet's rows.
package struct CSVRows: Sendable {
    package let rows: [[String]]
    /// Why the next row cannot be read.
    package let problem: String?

    package init(_ rows: [[String]], problem: String? = nil) { (self.rows, self.problem) = (rows, problem) }
}

/// Takes two columns from the rows of a CSV file. It refuses what it would have to guess or round.
package struct TableReading: Sendable, Equatable {
    private typealias Row = (number: Int, category: String, text: String, cell: AmountCell)

    /// The category of the rows that have none.
    package static let unnamed = "(empty)"

    package let categoryColumn: String
    package let amountColumn: String
    /// nil lets the amounts decide.
    package let mark: Amount.Mark?
    /// Without one, the columns are named 1, 2, 3 and so on.
    package var hasHeader = true
    /// nil lets `TotalRule` decide.
    package var lastRow: TotalRule.Meaning?

    package init(category: String, amount: String, mark: Amount.Mark? = nil) {
        (categoryColumn, amountColumn, self.mark) = (category, amount, mark)
    }

    /// The first row that names both columns. What stands above it is a title.
    package func header(in rows: [[String]]) -> Int? {
        rows.firstIndex { $0.position(of: categoryColumn) != nil && $0.position(of: amountColumn) != nil }
    }

    /// Whether a file without a header was split at the right separator.
    func hasAmounts(_ rows: [[String]]) -> Bool {
        guard let category = Int(categoryColumn), let amount = Int(amountColumn), amount > 0 else { return false }
        return rows.contains { $0.count >= max(category, amount) && (try? cell($0[amount - 1], 0)) != nil }
    }

    /// - Parameter header: nil for a file without one.
    package func table(of csv: CSVRows, header: Int?) throws(Failure) -> PlainTable {
        if let problem = csv.problem { throw refusal(csv.rows.count + 1, problem, "check the quotation marks there") }
        var table = PlainTable()
        var rows = try rows(of: csv, header: header, for: &table)
        let end = csv.rows.lastIndex { !$0.allSatisfy(\.isBlank) }.map { $0 + 1 }
        if lastRow == .total, let total = rows.popLast(), total.number != end {
            table.doubts.append("row \(total.number) is the last with an amount, and is left out as the total")
        }
        guard (1...PlainTable.rowsMax).contains(rows.count) else {
            throw Failure(
                .usage, "a table needs 1 to \(Wording.number(PlainTable.rowsMax)) rows with an amount",
                hint: rows.isEmpty ? "check the file" : "split the file into several tables")
        }
        try take(rows, into: &table)
        if lastRow == nil, endsWithTotal(rows, of: &table) {
            table.amounts.removeLast()
            let total = rows.removeLast()
            table.doubts.append(
                "row \(total.number) is the total of the others, and is left out; `--last-row data` would count it")
        }
        table.shape.rows = rows.count
        try categorise(rows, in: &table)
        return table
    }

    /// The rows that have an amount.
    private func rows(of csv: CSVRows, header: Int?, for table: inout PlainTable) throws(Failure) -> [Row] {
        let start = header.map { $0 + 1 } ?? 0
        let names = header.map { csv.rows[$0] } ?? Self.numberedColumns(of: csv.rows)
        let categoryPlace = try place(categoryColumn, names, start)
        let amountPlace = try place(amountColumn, names, start)
        table.shape.categoryColumn = names[categoryPlace].stripped
        table.shape.amountColumn = names[amountPlace].stripped
        var rows: [Row] = []
        var empty: [Int] = []
        let isRegular = Set(csv.rows[start...].lazy.filter { !$0.allSatisfy(\.isBlank) }.map(\.count)).count == 1
        for (number, cells) in zip((start + 1)..., csv.rows[start...]) where !cells.allSatisfy(\.isBlank) {
            if Self.mayBeShifted(cells, columns: names.count, amountPlace: amountPlace, isRegular: isRegular) {
                throw refusal(
                    number,
                    "it has \(cells.count) cells, and \(hasHeader ? "the header has" : "most have") \(names.count)",
                    "put quotation marks around values that contain the separator")
            }
            let category = cells.indices.contains(categoryPlace) ? cells[categoryPlace] : ""
            let text = cells.indices.contains(amountPlace) ? cells[amountPlace] : ""
            if text.isBlank || ["-", "–", "—"].contains(text.stripped) {
                empty.append(number)
            } else {
                rows.append((number, category, text, try cell(text, number)))
            }
        }
        if !empty.isEmpty { table.doubts.append("left out, because column \(amountColumn) is empty: \(listed(empty))") }
        return rows
    }

    /// A decimal comma without quotation marks splits an amount, and moves the rest to the right. Some banks merely end
    /// every row with a separator.
    /// - Parameter isRegular: all rows have the same number of cells.
    private static func mayBeShifted(_ cells: [String], columns: Int, amountPlace: Int, isRegular: Bool) -> Bool {
        guard cells.count > columns else { return false }
        guard cells[columns...].allSatisfy(\.isBlank) else { return true }
        guard amountPlace < columns - 1 else { return false }
        let hasDecimals = cells[amountPlace].suffix(3).contains { ".,".contains($0) }
        return !isRegular || !hasDecimals
    }

    private static func numberedColumns(of rows: [[String]]) -> [String] {
        let widths = Dictionary(rows.lazy.filter { $0.count > 1 }.map { ($0.count, 1) }, uniquingKeysWith: +)
        let usual = widths.max { ($0.value, $1.key) < ($1.value, $0.key) }?.key ?? 1
        return (1...usual).map(String.init)
    }

    private func place(_ column: String, _ names: [String], _ row: Int) throws(Failure) -> Int {
        let places = names.indices.filter { names[$0].folded == column.folded }
        guard let place = places.first else {
            throw Failure(.usage, "most rows have no column \(column)", hint: "columns are numbered from 1")
        }
        guard places.count == 1 else { throw refusal(row, "several columns are named \(column)", "rename one") }
        return place
    }

    private func categorise(_ rows: [Row], in table: inout PlainTable) throws(Failure) {
        var bySpelling: [String: UInt16] = [:]
        var byFolded: [String: UInt16] = [:]
        for row in rows {
            if let index = bySpelling[row.category] {
                table.categories.append(index)
                continue
            }
            // Banks pad payees with spaces, and break them into lines.
            let words = row.category.split(whereSeparator: \.isWhitespace)
            let name = words.isEmpty ? Self.unnamed : words.joined(separator: " ")
            let index =
                if let index = byFolded[name.folded] { index } else { try add(name, to: &table.shape, row.number) }
            byFolded[name.folded] = index
            bySpelling[row.category] = index
            table.categories.append(index)
        }
        let unnamed = rows.filter(\.category.isBlank).map(\.number)
        guard !unnamed.isEmpty else { return }
        table.doubts.append(
            "counted as \"\(Self.unnamed)\", because column \(categoryColumn) is empty: \(listed(unnamed))")
    }

    private func add(_ category: String, to shape: inout TableShape, _ number: Int) throws(Failure) -> UInt16 {
        if let complaint = category.complaint(sizeMax: RoomLimits.label) {
            throw refusal(
                number, "\(categoryColumn) \(complaint)", "correct it, or name the file's encoding with --encoding")
        }
        guard shape.categories.count < TableShape.categoriesMax else {
            throw refusal(
                number, "\"\(category)\" would be category \(TableShape.categoriesMax + 1)",
                "a table has at most \(TableShape.categoriesMax) categories; merge some, or split the file")
        }
        shape.categories.append(category.stripped)
        return UInt16(shape.categories.count - 1)
    }

    private func listed(_ rows: [Int]) -> String {
        let rest = rows.count > 5 ? " and \(Wording.number(rows.count - 5)) more" : ""
        return (rows.count == 1 ? "row " : "rows ") + rows.prefix(5).map(String.init).joined(separator: ", ") + rest
    }

    private func cell(_ text: String, _ number: Int) throws(Failure) -> AmountCell {
        guard text.utf8.count <= 100, let cell = AmountCell(text),
            Amount.Mark.allCases.contains(where: { cell.amount(with: $0) != nil })
        else {
            throw refusal(
                number, "\"\(text.plain(sizeMax: 100))\" is not an amount",
                "write it like 1234.50 or 1.234,50, without an exponent or a unit")
        }
        return cell
    }

    private func take(_ rows: [Row], into table: inout PlainTable) throws(Failure) {
        if let first = rows.first(where: { !$0.cell.currency.isEmpty }),
            let other = rows.first(where: { !["", first.cell.currency].contains($0.cell.currency) })
        {
            throw refusal(other.number, "\"\(other.text)\" has another currency than row \(first.number)", "convert it")
        }
        // Three letters could also mark a debit, which the other rows are not.
        if let coded = rows.first(where: { $0.cell.currency.count > 1 }),
            let bare = rows.first(where: { $0.cell.currency.isEmpty })
        {
            throw refusal(
                bare.number, "\"\(bare.text)\" lacks the \(coded.cell.currency) of row \(coded.number)",
                "write the currency code in all rows or in none")
        }
        let (mark, reason) = try decimalMark(of: rows)
        let amounts = try rows.map { row throws(Failure) in
            guard let amount = row.cell.amount(with: mark) else {
                throw refusal(row.number, "\"\(row.text)\" does not fit \(reason)", "use one decimal mark in all rows")
            }
            guard amount.scale <= Amount.decimalsMax else {
                throw refusal(row.number, "\"\(row.text)\" has more than \(Amount.decimalsMax) decimals", "round it")
            }
            return amount
        }
        let scale = amounts.map(\.scale).max() ?? 0
        table.shape.scale = scale
        table.shape.decimals = min(amounts.map(\.decimals).max() ?? 0, Amount.decimalsMax)
        for (row, amount) in zip(rows, amounts) {
            guard let units = amount.units(at: scale) else {
                let bounds = [Amount.range.lowerBound, Amount.range.upperBound]
                    .map { Amount.text(of: $0, scale: scale, decimals: scale) }
                let finest = zip(rows, amounts).first { $0.1.scale == scale }?.0.number ?? row.number
                throw refusal(
                    row.number, "\"\(row.text)\" is out of range: amounts go from \(bounds[0]) to \(bounds[1])",
                    scale == 0 ? "use a larger unit" : "row \(finest) has \(scale) decimals; fewer allow larger amounts"
                )
            }
            table.amounts.append(units)
        }
    }

    private func decimalMark(of rows: [Row]) throws(Failure) -> (Amount.Mark, reason: String) {
        if let mark { return (mark, "--decimal \(mark.rawValue)") }
        var ambiguous: Row?
        for row in rows {
            let (point, comma) = (row.cell.amount(with: .point), row.cell.amount(with: .comma))
            if point == nil || comma == nil {
                let mark: Amount.Mark = point == nil ? .comma : .point
                return (mark, "the decimal \(mark.rawValue) that row \(row.number) implies")
            }
            if point != comma, ambiguous == nil { ambiguous = row }
        }
        guard let row = ambiguous else { return (.point, "") }
        throw refusal(
            row.number, "\"\(row.text)\" is ambiguous: its mark could separate decimals or thousands",
            "add --decimal point or --decimal comma")
    }

    /// A row that could be either is counted, with a warning.
    private func endsWithTotal(_ rows: [Row], of table: inout PlainTable) -> Bool {
        guard let last = rows.last, let amount = table.amounts.last else { return false }
        let label = last.category.folded
        let isShared = !label.isEmpty && Set(rows.dropLast().map(\.category)).contains { $0.folded == label }
        let others = Array(table.amounts.dropLast())
        if let meaning = TotalRule.meaning(ofLast: amount, labelled: isShared ? nil : label, after: others) {
            return meaning == .total
        }
        let reason =
            amount == others.reduce(0, +)
            ? "it equals the sum of the other rows, so it may be their total"
            : "it is called a total, although the other rows have a different sum"
        table.doubts.append("row \(last.number) is counted, but \(reason); `--last-row total` would leave it out")
        return false
    }

    private func refusal(_ row: Int, _ reason: String, _ hint: String) -> Failure {
        Failure(.usage, "row \(row): \(reason)", hint: hint)
    }
}

extension String {
    fileprivate var isBlank: Bool { allSatisfy(\.isWhitespace) }
}
