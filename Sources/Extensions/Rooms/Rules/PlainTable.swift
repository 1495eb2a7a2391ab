import QuloudCore

/// A table before its encryption, and how its rows lie in the slots of BFV plaintexts.
package struct PlainTable: Sendable, Equatable {
    package static let rowsMax = 1_000_000
    private static let blockRows = BFVParameters.table.slots
    /// Makes every amount positive, so that one result gives both the count and the sum: a slot is 0 only if the query
    /// leaves its row out.
    private static let bias = 1 - Amount.range.lowerBound

    package var shape = TableShape()
    /// For each row, a position in the shape's categories.
    package var categories: [UInt8] = []
    package var amounts: [Int] = []
    /// What the file says, but its author may not have meant.
    package var doubts: [String] = []

    package init() {}

    var blocks: Int { (amounts.count + Self.blockRows - 1) / Self.blockRows }

    /// A plaintext for each category, which marks its rows, and one with the amounts.
    func plaintexts(ofBlock block: Int) -> [[Int]] {
        let rows = block * Self.blockRows..<min(amounts.count, (block + 1) * Self.blockRows)
        return shape.categories.indices.map { category in categories[rows].map { Int($0) == category ? 1 : 0 } }
            + [amounts[rows].map { $0 + Self.bias }]
    }

    static func query(selecting wanted: Set<Int>, in shape: TableShape) -> [[Int]] {
        shape.categories.indices.map { Array(repeating: wanted.contains($0) ? 1 : 0, count: blockRows) }
    }

    /// The selected amounts in a block's result; nil if no honest evaluation gives these slots.
    static func amounts(in slots: [Int], ofBlock block: Int, _ shape: TableShape) -> [Int]? {
        let rows = max(0, shape.rows - block * blockRows)
        let amounts = slots.prefix(rows).filter { $0 != 0 }.map { $0 - bias }
        let isHonest = slots.dropFirst(rows).allSatisfy { $0 == 0 } && amounts.allSatisfy(Amount.range.contains)
        return isHonest ? amounts : nil
    }

    /// The rows, on their way from a command to the daemon.
    package var packed: [UInt8] {
        var writer = WireWriter(capacity: amounts.count * 9)
        for (category, amount) in zip(categories, amounts) {
            writer.put(category)
            writer.put(Int64(amount))
        }
        return writer.take()
    }

    package init(_ shape: TableShape, packed: [UInt8]) throws(WireError) {
        self.shape = shape
        var reader = WireReader(packed)
        guard (1...Self.rowsMax).contains(shape.rows), shape.categories.count <= TableStep.categoriesMax,
            (0...Amount.decimalsMax).contains(shape.decimals), (0...shape.decimals).contains(shape.scale)
        else { throw .outOfRange("the table's shape") }
        for _ in 0..<shape.rows {
            let (category, amount) = (try reader.integer(UInt8.self), Int(try reader.integer(Int64.self)))
            guard category < shape.categories.count, Amount.range.contains(amount) else { throw .outOfRange("a row") }
            categories.append(category)
            amounts.append(amount)
        }
        try reader.finish()
    }
}
