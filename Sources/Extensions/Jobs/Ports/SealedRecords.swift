import QuloudCore
import QuloudCrypto
import QuloudSharing
import Synchronization

/// Records of one kind on this node's disk, sealed with its key. They are read once, and kept in memory.
final class SealedRecords<Record: WireValue>: Sendable {
    private let keys: NodeKeys
    private let store: any DeedStore
    private let note: @Sendable (Note) -> Void
    private let known = Mutex<[Bytes32: Record]?>(nil)
    private let turn = AsyncLock()

    init(_ keys: NodeKeys, over store: any DeedStore, note: @escaping @Sendable (Note) -> Void) {
        (self.keys, self.store, self.note) = (keys, store, note)
    }

    func all() async throws -> [Bytes32: Record] { try await change { _ in [:] } }

    /// Keeps what `decide` returns, or removes it for nil. Durable on return, and one change after the other.
    @discardableResult
    func change(_ decide: ([Bytes32: Record]) throws -> [Bytes32: Record?]) async throws -> [Bytes32: Record] {
        try await turn.lock()
        defer { turn.unlock() }
        var records = if let records = known.withLock({ $0 }) { records } else { try await read() }
        defer { known.withLock { $0 = records } }
        for (name, record) in try decide(records) {
            try await store.keep(try record.map { try keys.seal($0.encoded, associatedData: name.bytes) }, as: name)
            records[name] = record
        }
        return records
    }

    /// One that is damaged keeps nobody from the others.
    private func read() async throws -> [Bytes32: Record] {
        var records: [Bytes32: Record] = [:]
        for (name, sealed) in try await store.all() {
            do {
                records[name] = try Record(encoded: keys.open(sealed[...], associatedData: name.bytes))
            } catch {
                note(Note(.deedDamaged, subject: name.hex, "cannot read the record of a job: \(error)"))
            }
        }
        return records
    }
}
