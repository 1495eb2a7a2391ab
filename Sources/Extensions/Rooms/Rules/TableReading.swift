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
package struct TableReading: Sendable {
    private typealias Row = (number: Int, text: String, cell: AmountCell)

    package let categoryColumn: String
    package let amountColumn: String
    /// nil lets the amounts decide.
    package let mark: Amount.Mark?

    package init(category: String, amount: String, mark: Amount.Mark? = nil) {
        (categoryColumn, amountColumn, self.mark) = (category, amount, mark)
    }

    /// The first row that names both columns. What stands above it is a title.
    package func header(in rows: [[String]]) -> Int? {
        rows.firstIndex { $0.position(of: categoryColumn) != nil && $0.position(of: amountColumn) != nil }
    }

    package func table(of csv: CSVRows, header: Int) throws(Failure) -> PlainTable {
        if let problem = csv.problem { throw refusal(csv.rows.count + 1, problem, "check the quotation marks there") }
        let names = csv.rows[header]
        let (categoryPlace, amountPlace) = (
            try place(categoryColumn, names, header), try place(amountColumn, names, header)
        )
        var table = PlainTable()
        (table.shape.categoryColumn, table.shape.amountColumn) = (
            names[categoryPlace].stripped, names[amountPlace].stripped
        )
        var (rows, known): ([Row], [String: UInt8]) = ([], [:])
        for (number, cells) in zip((header + 2)..., csv.rows[(header + 1)...]) where !cells.allSatisfy(\.isBlank) {
            // A decimal comma without quotation marks splits an amount, and moves the rest to the right.
            if cells.count > names.count, amountPlace < names.count - 1 || !cells[names.count...].allSatisfy(\.isBlank)
            {
                throw refusal(
                    number, "it has \(cells.count) cells, and the header has \(names.count)",
                    "put quotation marks around values that contain the separator")
            }
            let category = cells.indices.contains(categoryPlace) ? cells[categoryPlace] : ""
            let text = cells.indices.contains(amountPlace) ? cells[amountPlace] : ""
            let index = if let index = known[category] { index } else { try add(category, to: &table.shape, number) }
            known[category] = index
            table.categories.append(index)
            rows.append((number, text, try cell(text, number)))
        }
        guard (1...PlainTable.rowsMax).contains(rows.count) else {
            throw Failure(
                .usage, "a table needs 1 to \(Wording.number(PlainTable.rowsMax)) rows below its header",
                hint: rows.isEmpty ? "check the file" : "split the file into several tables")
        }
        try take(rows, into: &table)
        try refuseTotal(in: table, at: rows[rows.count - 1].number)
        return table
    }

    private func place(_ column: String, _ names: [String], _ header: Int) throws(Failure) -> Int {
        let places = names.indices.filter { names[$0].folded == column.folded }
        guard places.count == 1 else { throw refusal(header + 1, "several columns are named \(column)", "rename one") }
        return places[0]
    }

    private func add(_ category: String, to shape: inout TableShape, _ number: Int) throws(Failure) -> UInt8 {
        if let position = shape.categories.position(of: category) { return UInt8(position) }
        if let complaint = category.complaint(sizeMax: RoomLimits.label) {
            throw refusal(
                number, "\(categoryColumn) \(complaint)", "correct it, or remove the row if it is a total or a note")
        }
        guard shape.categories.count < TableStep.categoriesMax else {
            throw refusal(
                number, "\"\(category)\" would be category \(TableStep.categoriesMax + 1)",
                "a table has at most \(TableStep.categoriesMax) categories; merge some, or split the file")
        }
        shape.categories.append(category.stripped)
        return UInt8(shape.categories.count - 1)
    }

    private func cell(_ text: String, _ number: Int) throws(Failure) -> AmountCell {
        guard !text.isBlank else { throw refusal(number, "\(amountColumn) is empty", "write 0, or remove the row") }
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
        (table.shape.scale, table.shape.rows) = (scale, rows.count)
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

    private func refuseTotal(in table: PlainTable, at number: Int) throws(Failure) {
        guard let last = table.categories.last, table.categories.count(where: { $0 == last }) == 1,
            table.amounts.dropLast().reduce(0, +) == table.amounts.last, table.amounts.count > 1,
            ["total", "sum", "gesamt"].contains(where: table.shape.categories[Int(last)].folded.contains)
        else { return }
        throw refusal(number, "it is the total of the other rows, which would be counted twice", "remove the row")
    }

    private func refusal(_ row: Int, _ reason: String, _ hint: String) -> Failure {
        Failure(.usage, "row \(row): \(reason)", hint: hint)
    }
}

extension String {
    fileprivate var isBlank: Bool { allSatisfy(\.isWhitespace) }
}
