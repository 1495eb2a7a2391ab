import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices

/// Some of the rows for a `PutTableRequest`, which are too many for one request.
package struct StageRowsRequest: Operation {
    package static let name = "stage-rows"
    package static let fabricNeed = FabricNeed.never
    private static let partSize = 256 << 10

    private let stage: String
    private let rows: Data

    /// The requests to carry out before `put`, in order.
    package static func all(of table: PlainTable, for put: PutTableRequest) -> [StageRowsRequest] {
        let packed = table.packed
        return stride(from: 0, to: packed.count, by: partSize).map {
            StageRowsRequest(stage: put.stage, rows: Data(packed[$0...].prefix(partSize)))
        }
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Bool {
        try node.stagedRows(stage) { $0 = ($0 ?? []) + rows }
        return true
    }
}

/// `quloud table put`.
package struct PutTableRequest: Operation {
    package static let name = "put-table"
    package static let fabricNeed = FabricNeed.always

    private let table: String
    private let shape: TableShape
    /// Empty for those of the table's earlier version.
    private let evaluators: [String]
    fileprivate let stage: String

    package init(_ table: String, _ shape: TableShape, at evaluators: [String]) {
        (self.table, self.shape, self.evaluators, stage) = (table, shape, evaluators, RandomSource.bytes32().hex)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<TableReport> {
        let rows = try PlainTable(shape, packed: node.stagedRows(stage) { $0.take() } ?? [])
        let named = try await node.nodes(called: evaluators)
        return try await node.taking(emit) { me in
            let earlier = try await TableOwner(me).all().first { $0.name.folded == table.folded }?.record.evaluators
            let (record, isProtected) = try await TableOwner(me).put(
                table, rows, at: named.isEmpty ? earlier ?? [] : named)
            var report = TableReport(table, record, at: me)
            report.isProtected = isProtected
            return report
        }
    }
}

/// `quloud table query`.
package struct QueryTableRequest: Operation {
    package static let name = "query-table"
    package static let fabricNeed = FabricNeed.always

    package var table: String
    /// Each is "COLUMN=VALUE,VALUE". None selects all rows.
    package var conditions: [String] = []
    /// Empty for the table's own.
    package var evaluators: [String] = []

    package init(_ table: String) { self.table = table }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<TableSumReport> {
        let named = try await node.nodes(called: evaluators)
        return try await node.taking(emit) { me in
            let (shape, selected, total) = try await TableQuery(me).run(table, selecting: selection, at: named)
            return TableSumReport(
                table: table, categories: selected.sorted().map { shape.categories[$0] }, count: total.count,
                sum: Amount.text(of: total.sum, scale: shape.scale, decimals: shape.decimals),
                evaluators: total.evaluators.map(me.name).sorted(), noiseBudget: total.budget)
        }
    }

    private func selection(in shape: TableShape) throws(Failure) -> Set<Int> {
        var selected = Set(conditions.isEmpty ? shape.categories.indices : 0..<0)
        for condition in conditions {
            let prefix = condition.indices.first {
                condition[$0] == "=" && String(condition[..<$0]).folded == shape.categoryColumn.folded
            }
            guard let prefix else {
                throw Failure(
                    .usage, "--where \(condition): the table can be selected only by \(shape.categoryColumn)",
                    hint: "write --where \(Wording.argument("\(shape.categoryColumn)=\(shape.categories[0])"))")
            }
            // A category may have a comma in it.
            let text = String(condition[prefix...].dropFirst())
            let values = shape.categories.position(of: text) == nil ? text.split(separator: ",").map(String.init) : []
            for value in values.isEmpty ? [text] : values {
                guard let position = shape.categories.position(of: value) else {
                    throw Failure(
                        .usage, "the table has no \(shape.categoryColumn) \"\(value)\"",
                        hint: shape.categories.count > 20
                            ? "`quloud table list --json` lists the categories"
                            : "choose from: \(shape.categories.joined(separator: ", "))")
                }
                selected.insert(position)
            }
        }
        return selected
    }
}

/// `quloud table list`.
package struct TablesRequest: Operation {
    package static let name = "tables"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<[TableReport]> {
        try await node.taking(emit, isLocal: true) { me in
            try await TableOwner(me).all().map { TableReport($0.name, $0.record, at: me) }
        }
    }
}

/// `quloud table drop`.
package struct DropTableRequest: Operation {
    package static let name = "drop-table"
    package static let fabricNeed = FabricNeed.always

    package var table: String

    package init(_ table: String) { self.table = table }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<DroppedTableReport> {
        try await node.taking(emit) { me in
            try await TableOwner(me).drop(table)
            return DroppedTableReport(table: table)
        }
    }
}

extension NodeServices {
    @discardableResult
    fileprivate func stagedRows<Value: Sendable>(_ stage: String, _ change: (inout [UInt8]?) -> Value) throws -> Value {
        try extensions.required(RoomExtension.self).stagedRows.change(
            SHA256.hash(parts: stage), of: node, now: owner().context.time.uptime, change)
    }
}
