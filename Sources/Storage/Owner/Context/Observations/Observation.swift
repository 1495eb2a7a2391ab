import QuloudCore

/// A record about one series in the `ObservationCatalog`.
package protocol Observation: Sendable {
    static var kind: ObservationKind { get }
    init(from reader: inout WireReader) throws(WireError)
    func write(to writer: inout WireWriter)
}

extension Observation {
    fileprivate init(_ bytes: [UInt8], of subject: String) throws(CatalogError) {
        var reader = WireReader(bytes)
        do { try self.init(from: &reader) } catch {
            throw CatalogError(.damaged, "the catalog's \(Self.kind.rawValue) record of \(subject) is damaged")
        }
    }
}

extension OwnerContext {
    package func observed<Record: Observation>(_: Record.Type) async throws(CatalogError) -> [String: Record] {
        var records: [String: Record] = [:]
        for (subject, bytes) in try await catalog.observations(Record.kind) {
            records[subject] = try Record(bytes, of: subject)
        }
        return records
    }

    package func observed<Record: Observation>(_: Record.Type, of subject: String) async throws(CatalogError) -> Record?
    {
        guard let bytes = try await catalog.observation(Record.kind, of: subject) else { return nil }
        return try Record(bytes, of: subject)
    }

    package func observed<Record: Observation>(_ type: Record.Type, of series: Series) async throws(CatalogError)
        -> Record?
    {
        try await observed(type)[series.key]
    }

    package func keep<Record: Observation>(_ record: Record, of series: Series) async throws(CatalogError) {
        try await keep(record, of: series.key)
    }

    package func keep<Record: Observation>(_ record: Record, of subject: String) async throws(CatalogError) {
        var writer = WireWriter()
        record.write(to: &writer)
        try await catalog.keep(writer.bytes, as: Record.kind, of: subject)
    }
}

extension WireWriter {
    mutating func put<Item>(all items: some Collection<Item>, _ write: (Item, inout WireWriter) -> Void) {
        put(items.count, as: UInt32.self)
        for item in items { write(item, &self) }
    }

    mutating func put(paths: [TreePath]) { put(all: paths) { $1.put(long: $0.bytes) } }
}

extension WireReader {
    mutating func all<Item>(_ read: (inout WireReader) throws(WireError) -> Item) throws(WireError) -> [Item] {
        var items: [Item] = []
        for _ in 0..<(try integer(UInt32.self)) { items.append(try read(&self)) }
        return items
    }

    mutating func treePath() throws(WireError) -> TreePath {
        guard let path = TreePath(try long(limit: Limits.pathSizeMax)) else { throw .outOfRange("path") }
        return path
    }

    mutating func treePaths() throws(WireError) -> [TreePath] {
        try all { (reader) throws(WireError) in try reader.treePath() }
    }

    package mutating func longText() throws(WireError) -> String {
        String(decoding: try long(limit: .max), as: UTF8.self)
    }
}
