import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a table's rows mean. Evaluators never get it.
package struct TableShape: WireValue, Codable {
    package static let categoriesMax = 2000

    package var categoryColumn = ""
    package var amountColumn = ""
    package var categories: [String] = []
    /// Amounts are whole multiples of 10 to the power of minus this.
    package var scale = 0
    /// The decimals that sums are shown with; at least `scale`.
    package var decimals = 0
    package var rows = 0

    package init() {}

    package func write(to writer: inout WireWriter) {
        writer.put(all: categoryColumn, amountColumn, categories, scale, decimals, rows)
    }

    package init(from reader: inout WireReader) throws {
        (categoryColumn, amountColumn, categories) = (try reader.value(), try reader.value(), try reader.value())
        (scale, decimals) = (
            try reader.number(in: 0...Amount.decimalsMax), try reader.number(in: 0...Amount.decimalsMax)
        )
        rows = try reader.value()
    }
}

/// The current version of a table.
package struct TableRecord: WireValue {
    package var shape = TableShape()
    package var putAt = Timestamp(milliseconds: 0)
    /// The hash of the key that it is encrypted with.
    package var key = Bytes32()
    package var evaluators: [NodeID] = []
    /// The ids of its snapshot and of its share.
    package var version = ""
    package var share = ""
    package var code = Blob([])
    /// The parts of its file: the relinearisation keys, then the blocks.
    package var parts: [ByteRange] = []
    /// The rows of each category; nil in format 1. `TableEntry` writes them.
    package var counts: [Int]?

    package init() {}

    package func write(to writer: inout WireWriter) {
        writer.put(all: shape, putAt, key, evaluators, version, share, code, parts)
    }

    package init(from reader: inout WireReader) throws {
        (shape, putAt, key) = (try reader.value(), try reader.value(), try reader.value())
        (evaluators, version, share) = (try reader.value(), try reader.value(), try reader.value())
        (code, parts) = (try reader.value(), try reader.value())
    }
}

/// An entry of the log `bfv-tables`.
package struct TableEntry: WireValue {

    package var name: String
    /// nil drops the table.
    package var record: TableRecord?

    package init(_ name: String, _ record: TableRecord?) { (self.name, self.record) = (name, record) }
    package func write(to writer: inout WireWriter) {
        guard let counts = record?.counts else { return writer.put(code: 1, name, record) }
        writer.put(code: 2, name, record, counts)
    }

    package init(from reader: inout WireReader) throws {
        let format = try reader.integer(UInt8.self)
        guard 1...2 ~= format else { throw WireError.newerVersion(format) }
        (name, record) = (try reader.value(), try reader.value() as TableRecord?)
        guard format == 2 else { return }
        let counts: [Int] = try reader.list(countMax: TableShape.categoriesMax)
        guard counts.count == record?.shape.categories.count, counts.reduce(0, +) == record?.shape.rows else {
            throw WireError.outOfRange("the rows of the table's categories")
        }
        record?.counts = counts
    }
}
