import QuloudCore

/// When this catalog was last recovered, and which sources that recovery has heard from. It knows nothing of what the
/// lost machine observed before.
///
/// A source starts as awaited. It becomes heard once its catalog head is part of this history, or it has said that it
/// has none. It becomes given up when the owner says so. Neither goes back to awaited, and while any source is awaited,
/// the history does not change.
package struct RecoveryRecord: Observation, Equatable {
    package enum State: UInt8, Sendable { case awaited, heard, givenUp }

    package struct Entry: Sendable, Equatable {
        package let source: RecoverySource
        package fileprivate(set) var state: State
    }

    package static let kind = ObservationKind.recovery
    static let subject = "catalog"

    package var at: Timestamp
    package private(set) var entries: [Entry] = []

    package init(at: Timestamp) { self.at = at }

    package func sources(_ state: State) -> [RecoverySource] { entries.filter { $0.state == state }.map(\.source) }

    /// Takes the sources that the newest known history names. One that it no longer names was retired before that head.
    package mutating func expect(_ sources: [RecoverySource]) {
        var seen: Set<NodeID> = []
        entries = sources.filter { seen.insert($0.id).inserted }.map { source in
            Entry(source: source, state: entries.first { $0.source.id == source.id }?.state ?? .awaited)
        }
    }

    package mutating func hear(from ids: Set<NodeID>) {
        for index in entries.indices where ids.contains(entries[index].source.id) { entries[index].state = .heard }
    }

    package mutating func giveUp(_ ids: Set<NodeID>) {
        for index in entries.indices where ids.contains(entries[index].source.id) && entries[index].state == .awaited {
            entries[index].state = .givenUp
        }
    }

    package init(from reader: inout WireReader) throws(WireError) {
        at = try reader.timestamp()
        // Release 0.4 wrote no more.
        guard reader.remaining > 0 else { return }
        entries = try reader.all { (reader) throws(WireError) in
            let source = try RecoverySource(from: &reader)
            guard let state = State(rawValue: try reader.integer()) else { throw .outOfRange("state of a source") }
            return Entry(source: source, state: state)
        }
    }

    package func write(to writer: inout WireWriter) {
        writer.put(at)
        writer.put(all: entries) { entry, writer in
            entry.source.write(to: &writer)
            writer.put(entry.state.rawValue)
        }
    }
}

extension ObservationCatalog {
    /// Nil if this catalog was never recovered.
    package func recovery() async throws(CatalogError) -> RecoveryRecord? {
        guard let bytes = try await observations(RecoveryRecord.kind)[RecoveryRecord.subject] else { return nil }
        var reader = WireReader(bytes)
        do { return try RecoveryRecord(from: &reader) } catch {
            throw CatalogError(.damaged, "the catalog's record of its recovery is damaged")
        }
    }

    package func awaitedSources() async throws(CatalogError) -> [RecoverySource] {
        try await recovery()?.sources(.awaited) ?? []
    }
}

extension OwnerContext {
    package func keep(_ record: RecoveryRecord) async throws(CatalogError) {
        try await keep(record, of: RecoveryRecord.subject)
    }

    package func lastRecovery() async throws(CatalogError) -> Timestamp? { try await catalog.recovery()?.at }

    /// The sources that may have the chunks which no other has: the awaited ones, and stores that were given up but are
    /// still configured and have not been seen. While there are any, such chunks are unchecked, and not lost.
    package func unsearchedSources() async throws(CatalogError) -> [RecoverySource] {
        guard let record = try await catalog.recovery() else { return [] }
        let unseen = Set(stores.all.filter { $0.record.seenAt == nil }.map(\.id))
        return record.sources(.awaited) + record.sources(.givenUp).filter { unseen.contains($0.id) }
    }
}
