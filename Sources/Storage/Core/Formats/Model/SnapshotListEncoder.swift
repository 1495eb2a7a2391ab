import Synchronization

/// Encodes one snapshot list after another. While objects are only being added, it encodes and checks just the new records.
package final class SnapshotListEncoder: Sendable {
    private struct Known {
        var snapshots: [Snapshot] = []
        /// Of all but the last, which is encoded again so that the order of numbers is checked.
        var records = WireWriter()
    }

    private let last = Mutex<Known?>(nil)

    /// The version, and the number of snapshots.
    private static let headerSize = 5

    package init() {}

    /// The same bytes as `SnapshotList.readableEncoding`.
    package func encode(_ list: SnapshotList) throws(Failure) -> [UInt8] {
        var known = last.withLock { $0.take() } ?? Known()
        guard list.snapshots.last?.isOfObject == true else { return try list.readableEncoding() }
        if !list.snapshots.starts(with: known.snapshots) { known = Known() }
        _ = known.snapshots.popLast()
        let fresh = Array(list.snapshots.dropFirst(known.snapshots.count))
        let rest = try SnapshotList(snapshots: fresh, history: list.history, ring: list.ring, custody: list.custody)
            .readableEncoding()
        var writer = WireWriter(capacity: known.records.bytes.count + rest.count)
        writer.put(rest[0])
        writer.put(list.snapshots.count, as: UInt32.self)
        writer.put(raw: known.records.bytes)
        writer.put(raw: rest.dropFirst(Self.headerSize))
        known.snapshots += fresh
        for snapshot in fresh.dropLast() { known.records.put(snapshot) }
        last.withLock { [known] in $0 = known }
        return writer.bytes
    }
}
