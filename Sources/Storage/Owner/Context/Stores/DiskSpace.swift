import QuloudCore

/// How full the disk of an own store was when it was last looked at, and on earlier days.
package struct DiskSpace: Sendable, Equatable {
    package var seenAt: Timestamp
    package var totalBytes: Int64
    package var freeBytes: Int64
    /// The store's data, with its trash.
    package var ownBytes: Int64
    /// The part of that which the node deletes by itself when the disk is full.
    package var trashBytes: Int64
    /// Oldest first.
    package var samples: [SpaceRule.Sample] = []

    package init(seenAt: Timestamp, totalBytes: Int64, freeBytes: Int64, ownBytes: Int64, trashBytes: Int64) {
        (self.seenAt, self.totalBytes, self.freeBytes) = (seenAt, totalBytes, freeBytes)
        (self.ownBytes, self.trashBytes) = (ownBytes, trashBytes)
    }

    /// What stays however full the disk gets: other files, and the data that snapshots need.
    package var takenBytes: Int64 { max(0, totalBytes - freeBytes - trashBytes) }

    init(from reader: inout WireReader) throws(WireError) {
        // Bounded, so that a damaged record cannot make a sum overflow.
        func size(_ reader: inout WireReader) throws(WireError) -> Int64 {
            min(max(try reader.integer(Int64.self), 0), 1 << 60)
        }
        seenAt = try reader.timestamp()
        (totalBytes, freeBytes) = (try size(&reader), try size(&reader))
        (ownBytes, trashBytes) = (try size(&reader), try size(&reader))
        samples = try reader.all { (reader) throws(WireError) in
            SpaceRule.Sample(at: try reader.timestamp(), bytes: try size(&reader))
        }
    }

    func write(to writer: inout WireWriter) {
        writer.put(seenAt)
        for size in [totalBytes, freeBytes, ownBytes, trashBytes] { writer.put(size) }
        writer.put(all: samples) { sample, writer in
            writer.put(sample.at)
            writer.put(sample.bytes)
        }
    }
}
