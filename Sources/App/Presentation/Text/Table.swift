/// Rows in aligned columns.
package struct Table: Sendable {
    /// To which side the cells of a column go.
    package enum Alignment: Sendable {
        case left
        case right
    }

    private var layout: TableLayout
    private var rows: [[String]] = []

    package init(_ columns: [(title: String, alignment: Alignment)]) { layout = TableLayout(columns) }

    /// Cells that are missing are empty; those that are too many are dropped.
    package mutating func add(_ cells: [String]) { rows.append(layout.fit(cells)) }

    /// Two spaces between columns, none at the end of a line.
    package var text: String { layout.header + rows.map(layout.line).joined() }
}
