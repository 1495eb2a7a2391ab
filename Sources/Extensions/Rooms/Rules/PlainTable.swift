import QuloudCore

/// A table before its encryption.
package struct PlainTable: Sendable, Equatable {
    package static let rowsMax = 1_000_000

    package var shape = TableShape()
    /// For each row, a position in the shape's categories.
    package var categories: [UInt16] = []
    package var amounts: [Int] = []
    /// What the file says, but its author may not have meant.
    package var doubts: [String] = []

    package init() {}

    var amountsByCategory: [[Int]] {
        var grouped = [[Int]](repeating: [], count: shape.categories.count)
        for (category, amount) in zip(categories, amounts) { grouped[Int(category)].append(amount) }
        return grouped
    }

    /// The rows, on their way from a command to the daemon.
    package var packed: [UInt8] {
        var writer = WireWriter(capacity: amounts.count * 10)
        for (category, amount) in zip(categories, amounts) {
            writer.put(category)
            writer.put(Int64(amount))
        }
        return writer.take()
    }

    package init(_ shape: TableShape, packed: [UInt8]) throws(WireError) {
        self.shape = shape
        var reader = WireReader(packed)
        guard (1...Self.rowsMax).contains(shape.rows), shape.categories.count <= TableShape.categoriesMax,
            (0...Amount.decimalsMax).contains(shape.decimals), (0...shape.decimals).contains(shape.scale)
        else { throw .outOfRange("the table's shape") }
        for _ in 0..<shape.rows {
            let (category, amount) = (try reader.integer(UInt16.self), Int(try reader.integer(Int64.self)))
            guard category < shape.categories.count, Amount.range.contains(amount) else { throw .outOfRange("a row") }
            categories.append(category)
            amounts.append(amount)
        }
        try reader.finish()
    }
}
