import QuloudCore

/// When this catalog was last recovered, and which sources that recovery has heard from. It knows nothing of what the
/// lost machine observed before.
///
/// A source starts as awaited. It becomes heard once its catalog head is part of this history, or it cannot have one.
/// It becomes given up when the owner says so, or when it has left the network. Neither goes back to awaited, and while
/// any source is awaited, the history does not change.
package struct RecoveryRecord: Observation, Equatable {
    package enum State: UInt8, Sendable {
        case awaited, heard, givenUp
        /// A peer that has no head under this recovery phrase, and may have one under a later. It is still awaited.
        case headless

        var isAwaited: Bool { self == .awaited || self == .headless }
    }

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

    package var awaited: [RecoverySource] { entries.filter(\.state.isAwaited).map(\.source) }

    /// Takes the sources that the newest known history names. One that it no longer names was retired before that head,
    /// but stays given up in case a later head names it again.
    package mutating func expect(_ named: [RecoverySource]) {
        var seen: Set<NodeID> = []
        entries = (named + sources(.givenUp)).filter { seen.insert($0.id).inserted }.map { source in
            Entry(source: source, state: entries.first { $0.source.id == source.id }?.state ?? .awaited)
        }
    }

    /// After a change of the recovery phrase, a holder soon drops the heads of the old one. So "no head" means "nothing
    /// newer" only from a peer that has none of the chunks, and only once another peer has shown a head.
    /// - Parameters:
    ///   - headless: those of `ids` that are peers without a head.
    ///   - holding: the peers that have chunks.
    package mutating func hear(from ids: Set<NodeID>, headless: Set<NodeID> = [], holding: Set<NodeID> = []) {
        let withHead = ids.subtracting(headless)
        set(.heard) { withHead.contains($0.source.id) }
        set(.headless) { headless.contains($0.source.id) && $0.state == .awaited }
        guard withHead.contains(RecoverySource.network.id) || sources(.heard).contains(where: { !$0.kind.isStore })
        else { return }
        set(.heard) { $0.state == .headless && !holding.contains($0.source.id) }
    }

    package mutating func giveUp(_ ids: Set<NodeID>) {
        set(.givenUp) { ids.contains($0.source.id) && $0.state.isAwaited }
    }

    private mutating func set(_ state: State, where isMeant: (Entry) -> Bool) {
        for index in entries.indices where isMeant(entries[index]) { entries[index].state = state }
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
        try await recovery()?.awaited ?? []
    }

    /// Whether a store or a holder has shown that the recovery phrase with this key was replaced by a later one.
    package func isReplaced(_ phrase: HeadKey) async throws(CatalogError) -> Bool {
        try await observations(.replacedPhrase)[phrase.description] != nil
    }
}

extension OwnerContext {
    package func keep(_ record: RecoveryRecord) async throws(CatalogError) {
        try await keep(record, of: RecoveryRecord.subject)
    }

    package func lastRecovery() async throws(CatalogError) -> Timestamp? { try await catalog.recovery()?.at }
}
