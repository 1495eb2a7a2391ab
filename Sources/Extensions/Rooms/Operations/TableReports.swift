import QuloudCore

package struct TableReport: Codable, Sendable, Equatable {
    package var table: String
    package var rows: Int
    package var categoryColumn: String
    package var amountColumn: String
    package var categories: [String]
    package var decimals: Int
    package var evaluators: [String]
    /// The size of its ciphertexts.
    package var bytes: Int
    package var snapshot: String
    package var putAt: Int64
    /// After `put`: the snapshot has the required number of copies.
    package var isProtected: Bool?

    init(_ name: String, _ record: TableRecord, at me: Participant) {
        let shape = record.shape
        (table, rows, categories, decimals) = (name, shape.rows, shape.categories, shape.decimals)
        (categoryColumn, amountColumn) = (shape.categoryColumn, shape.amountColumn)
        (evaluators, bytes) = (record.evaluators.map(me.name), record.parts.reduce(0) { $0 + $1.count })
        (snapshot, putAt) = (record.version, record.putAt.milliseconds)
    }
}

package struct TableSumReport: Codable, Sendable, Equatable {
    package var table: String
    /// The categories that were selected.
    package var categories: [String]
    package var count: Int
    /// Exact, with a decimal point.
    package var sum: String
    /// The two that returned the same result.
    package var evaluators: [String]
    /// The bits of noise budget that were left in the results.
    package var noiseBudget: Int
}

package struct DroppedTableReport: Codable, Sendable, Equatable {
    package var table: String
}
