import QuloudCore

/// The snapshots of a set that `NarrowReach` has dealt with. Finding that out again would read their manifests.
package struct NarrowingRecord: Observation, Equatable {
    package static let kind = ObservationKind.narrowing

    /// The set's reach at the time.
    package let reach: Reach
    package let snapshots: Set<SnapshotID>
    /// Running backups kept some chunks wider, and may have ended without a snapshot.
    package let isProvisional: Bool

    package init(to reach: Reach, snapshots: Set<SnapshotID>, isProvisional: Bool) {
        (self.reach, self.snapshots, self.isProvisional) = (reach, snapshots, isProvisional)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        reach = Reach(tags: try reader.all { (reader) throws(WireError) in try reader.text() })
        snapshots = Set(try reader.all { (reader) throws(WireError) -> SnapshotID in try reader.id() })
        isProvisional = try reader.integer(UInt8.self) != 0
    }

    package func write(to writer: inout WireWriter) {
        writer.put(all: reach.tags) { $1.put(short: $0.utf8) }
        writer.put(all: snapshots.sorted()) { $1.put($0) }
        writer.put(isProvisional ? 1 : 0, as: UInt8.self)
    }
}
