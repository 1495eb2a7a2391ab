/// The columns of a table and their widths, without its rows.
package struct TableLayout: Sendable {
    private let columns: [(title: String, alignment: Table.Alignment)]
    private var widths: [Int]

    package init(_ columns: [(title: String, alignment: Table.Alignment)]) {
        self.columns = columns
        widths = columns.map(\.title.count)
    }

    /// Widens the columns for a row, and returns its cells as they are shown: one per column, without control characters.
    package mutating func fit(_ row: [String]) -> [String] {
        let cells = columns.indices.map { $0 < row.count ? SafeText.line(row[$0]) : "" }
        for (column, cell) in cells.enumerated() where cell.utf8.count > widths[column] {
            widths[column] = max(widths[column], cell.count)
        }
        return cells
    }

    package var header: String { line(columns.map(\.title)) }

    /// The line for cells that `fit` returned: two spaces between columns, none at the end.
    package func line(_ cells: [String]) -> String {
        var line = ""
        for (column, cell) in zip(columns.indices, cells) {
            if column > 0 { line += "  " }
            let isRight = columns[column].alignment == .right
            let isPadded = isRight || column < columns.count - 1
            let gap = isPadded ? String(repeating: " ", count: max(widths[column] - cell.count, 0)) : ""
            line += isRight ? gap + cell : cell + gap
        }
        while line.last == " " { line.removeLast() }
        return line + "\n"
    }
}
