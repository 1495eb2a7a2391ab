import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// Told of what an owner is about to write down.
struct OwnerWatch: Sendable {
    let counts: @Sendable ([AcceptedReplica]) -> Void
    let judges: @Sendable (_ before: [Replica], _ after: [Replica]) -> Void

    let opens: @Sendable (MailboxRecord) -> Void
    let givesUp: @Sendable (_ node: NodeID, _ silentFor: Duration) -> Void
    /// A head, and the history that its owner knows then.
    let signs: @Sendable (HeadRecord, [HeadMark]) -> Void
    /// Chunks that nobody wants any more, and the snapshots that there are.
    let letsGo: @Sendable ([ChunkID], [Snapshot]) -> Void
    /// The sealed key ring.
    let keepsRing: @Sendable ([UInt8]) -> Void
    /// A checkpoint that a witness showed, and that is not of this catalog's log.
    let finds: @Sendable (ForkEvidence) -> Void
    /// Nodes that did not answer.
    let misses: @Sendable ([NodeID]) -> Void
}

/// An owner's catalog as one opening of it shows it.
struct MountedCatalog: Sendable {
    /// Of a catalog in memory; a real one has a disk.
    var mount: Mount?
    let inner: any OwnerCatalog
    let watch: OwnerWatch
    /// What a dead process is about to write does not count.
    let isDead: @Sendable () -> Bool

    func write(_ change: @escaping @Sendable () async throws(CatalogError) -> Void) async throws(CatalogError) {
        try await write(()) { () async throws(CatalogError) in try await change() }
    }
    /// - Parameter nothing: the result of a change that was never made known.
    func write<Value: Sendable>(
        _ nothing: Value, _ change: @escaping @Sendable () async throws(CatalogError) -> Value
    ) async throws(CatalogError) -> Value {
        guard let mount else { return try await change() }
        let result = Written(nothing)
        switch await mount.write([{ if let value = try? await change() { result.set(value) } }]) {
        case .done: return result.value
        case .full: throw CatalogError(.full, "disk full")
        case .degraded: throw CatalogError(.failed, "an earlier write failed")
        case .dead, .failed: throw CatalogError(.failed, "device error")
        }
    }
    func look() async throws(CatalogError) {
        guard let mount else { return }
        guard await mount.read() else { throw CatalogError(.failed, "device error") }
    }
}

/// What a change returned.
private final class Written<Value: Sendable>: Sendable {
    private let state: Mutex<Value>
    init(_ nothing: Value) { state = Mutex(nothing) }
    var value: Value { state.withLock { $0 } }
    func set(_ value: Value) { state.withLock { $0 = value } }
}

extension MountedCatalog: ObservationCatalog {
    func observations(_ kind: ObservationKind) async throws(CatalogError) -> [String: [UInt8]] {
        try await look()
        return try await inner.observations(kind)
    }
    func subjects(of kind: ObservationKind) async throws(CatalogError) -> [String] {
        try await look()
        return try await inner.subjects(of: kind)
    }
    func observation(_ kind: ObservationKind, of subject: String) async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.observation(kind, of: subject)
    }
    func keep(_ record: [UInt8]?, as kind: ObservationKind, of subject: String) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keep(record, as: kind, of: subject) }
    }
}

extension MountedCatalog: FileCache {
    func cached(in directory: SystemPath, from name: [UInt8], limit: Int) async throws(CatalogError) -> [CachedFile] {
        try await look()
        return try await inner.cached(in: directory, from: name, limit: limit)
    }
    func content(
        of file: CachedFile, in directory: SystemPath, from offset: Int
    ) async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.content(of: file, in: directory, from: offset)
    }
    func stage(_ part: [UInt8], at offset: Int, of name: [UInt8], in directory: SystemPath) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in
            try await inner.stage(part, at: offset, of: name, in: directory)
        }
    }
    func pages(of name: [UInt8], in directory: SystemPath) async throws(CatalogError) -> [UInt8] {
        try await look()
        return try await inner.pages(of: name, in: directory)
    }
    func directories(after directory: SystemPath?, limit: Int) async throws(CatalogError) -> [SystemPath] {
        try await look()
        return try await inner.directories(after: directory, limit: limit)
    }
    func apply(_ changes: [CacheChange]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.apply(changes) }
    }
}

extension MountedCatalog: RecordCatalog {
    func note(_ records: [NodeID: NodeRecord], on day: Int) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(records, on: day) }
    }
    func note(_ profiles: [NodeID: NodeProfile]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(profiles) }
    }
    func records(since day: Int) async throws(CatalogError) -> [NodeID: NodeRecord] {
        try await look()
        return try await inner.records(since: day)
    }
    func dailyRecords(since day: Int) async throws(CatalogError) -> [Int: [NodeID: NodeRecord]] {
        try await look()
        return try await inner.dailyRecords(since: day)
    }
    func proofs(
        on node: NodeID, after start: Timestamp, upTo end: Timestamp
    ) async throws(CatalogError) -> Int {
        try await look()
        return try await inner.proofs(on: node, after: start, upTo: end)
    }
}

extension MountedCatalog: LayoutCatalog {
    func stretchVersions() async throws(CatalogError) -> [Int: Int] {
        try await look()
        return try await inner.stretchVersions()
    }

    func layouts(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [ChunkLayout: Int64] {
        try await look()
        return try await inner.layouts(in: stretch, among: marks)
    }

    func proofs(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [NodeID: ProofCount] {
        try await look()
        return try await inner.proofs(in: stretch, among: marks)
    }

    func lastSettledNumber() async throws(CatalogError) -> Int {
        try await look()
        return try await inner.lastSettledNumber()
    }

    func tallies(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: [UInt8]] {
        try await look()
        return try await inner.tallies(ids)
    }

    func keep(tallies: [ChunkID: [UInt8]]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keep(tallies: tallies) }
    }
}
