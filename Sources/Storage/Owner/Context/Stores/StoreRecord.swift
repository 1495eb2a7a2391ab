import QuloudCore
import QuloudCrypto

/// What an owner has observed of an own store, and has to know while that is away.
package struct StoreRecord: Observation, Equatable {
    package static let kind = ObservationKind.store

    /// When it was first configured on this machine.
    package var addedAt: Timestamp
    package var seenAt: Timestamp?
    /// When it last had the newest head, and all data that could be had. Nil until that included a snapshot.
    package var currentAt: Timestamp?
    /// When it last lacked nothing because no snapshot had gone to it yet.
    package var unneededAt: Timestamp?
    /// Whose recovery phrase opens it.
    package var owner: HeadKey?
    /// Chunks that the last catch-up could get from nowhere.
    package var outOfReach = 0
    /// It has dropped chunks for lack of space that others still have, and that a later snapshot may need.
    package var hasDroppedChunks = false
    /// It is full, and keeps pruned data because it would have no whole snapshot without.
    package var keepsOldSnapshots = false
    /// It is on the disk of the data directory, or of a backup set.
    package var sharesDisk = false
    /// The keys of the series whose files are on its disk.
    package var seriesOnDisk: Set<String> = []
    package var listedAt: Timestamp?
    /// When its daily work was last done.
    package var tendedAt: Timestamp?
    /// When the locks of all objects were last extended.
    package var lockedAt: Timestamp?
    /// Every object is locked until then; nil if that is not known.
    package var lockedUntil: Timestamp?
    package var traits = BucketTraits()
    /// When the traits were found out.
    package var triedAt: Timestamp?
    package var failures: [ChoreFailure] = []
    /// The file system that it was last opened on; see `StoreMedium.fileSystemID`.
    package var fileSystem: String?
    /// How people can recognise that file system.
    package var volume = DiskVolume()
    /// Of a disk; nil until it has been looked at.
    package var space: DiskSpace?
    /// When its place was first found without it. Only finding the store again ends that.
    package var emptiedAt: Timestamp?
    /// What checks have downloaded from a bucket since the current period began.
    package var sample: Sample

    var lacksChunks: Bool { outOfReach > 0 || hasDroppedChunks }

    /// - Parameter hasSnapshot: whether any snapshot goes to it.
    package mutating func noteCaughtUp(at now: Timestamp, hasSnapshot: Bool) {
        if hasSnapshot || currentAt != nil { currentAt = now } else { unneededAt = now }
    }

    package struct Sample: Sendable, Equatable {
        package var since: Timestamp
        package var chunks = 0
        package var bytes: Int64 = 0

        package init(since: Timestamp) { self.since = since }
    }

    package init(addedAt: Timestamp) {
        self.addedAt = addedAt
        sample = Sample(since: addedAt)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        func moment() throws(WireError) -> Timestamp? {
            let moment = try reader.timestamp()
            return moment.milliseconds == 0 ? nil : moment
        }
        addedAt = try reader.timestamp()
        seenAt = try moment()
        currentAt = try moment()
        listedAt = try moment()
        lockedAt = try moment()
        tendedAt = try moment()
        let key = try reader.bytes32()
        owner = key.isZero ? nil : HeadKey(key)
        outOfReach = Int(try reader.integer(Int64.self))
        sample = Sample(since: try reader.timestamp())
        sample.chunks = Int(try reader.integer(Int64.self))
        sample.bytes = try reader.integer()
        let flags = try reader.raw(6).map { $0 == 1 }
        sharesDisk = flags[0]
        traits.isVersioned = flags[1]
        traits.expiresOldVersions = flags[2] ? flags[3] : nil
        traits.expiresObjects = flags[4]
        traits.isLockProven = flags[5]
        // Release 0.4 wrote no more.
        guard reader.remaining > 0 else {
            triedAt = tendedAt ?? lockedAt
            if traits.expiresOldVersions == nil { traits.unknown = [.lifecycle] }
            return
        }
        lockedUntil = try moment()
        triedAt = try moment()
        let unknown = try reader.all { (reader) throws(WireError) in try reader.longText() }
        traits.unknown = unknown.compactMap(BucketTraits.Unknown.init)
        failures = try reader.all(Self.failure).compactMap(\.self)
        guard reader.remaining > 0 else { return }
        let fileSystemID = try reader.longText()
        fileSystem = fileSystemID.isEmpty ? nil : fileSystemID
        emptiedAt = try moment()
        guard reader.remaining > 0 else { return }
        let space = try reader.raw(2).map { $0 == 1 }
        (hasDroppedChunks, keepsOldSnapshots) = (space[0], space[1])
        guard reader.remaining > 0 else { return }
        seriesOnDisk = Set(try reader.all { (reader) throws(WireError) in try reader.longText() })
        guard reader.remaining > 0 else { return }
        volume = DiskVolume(label: try reader.longText(), uuid: try reader.longText())
        guard reader.remaining > 0 else { return }
        self.space = try reader.all { (reader) throws(WireError) in try DiskSpace(from: &reader) }.first
        guard reader.remaining > 0 else { return }
        unneededAt = try moment()
    }

    private static func failure(from reader: inout WireReader) throws(WireError) -> ChoreFailure? {
        let chore = StoreChore(rawValue: try reader.longText())
        let problem = try reader.longText()
        let since = try reader.integer(Int64.self)
        let count = Int(try reader.integer(UInt32.self))
        return chore.map { ChoreFailure($0, problem, since: since, count: count) }
    }

    package func write(to writer: inout WireWriter) {
        for moment in [addedAt, seenAt, currentAt, listedAt, lockedAt, tendedAt] {
            writer.put(moment ?? Timestamp(milliseconds: 0))
        }
        writer.put(owner?.value ?? Bytes32())
        writer.put(Int64(outOfReach))
        writer.put(sample.since)
        writer.put(Int64(sample.chunks))
        writer.put(sample.bytes)
        let flags = [
            sharesDisk, traits.isVersioned, traits.expiresOldVersions != nil, traits.expiresOldVersions == true,
            traits.expiresObjects, traits.isLockProven,
        ]
        writer.put(raw: flags.map { UInt8($0 ? 1 : 0) })
        for moment in [lockedUntil, triedAt] { writer.put(moment ?? Timestamp(milliseconds: 0)) }
        writer.put(all: traits.unknown) { $1.put(long: $0.rawValue.utf8) }
        writer.put(all: failures) { failure, writer in
            writer.put(long: failure.chore.rawValue.utf8)
            writer.put(long: failure.problem.utf8)
            writer.put(failure.since)
            writer.put(failure.count, as: UInt32.self)
        }
        writer.put(long: (fileSystem ?? "").utf8)
        writer.put(emptiedAt ?? Timestamp(milliseconds: 0))
        writer.put(raw: [hasDroppedChunks, keepsOldSnapshots].map { UInt8($0 ? 1 : 0) })
        writer.put(all: seriesOnDisk.sorted()) { $1.put(long: $0.utf8) }
        for text in [volume.label, volume.uuid] { writer.put(long: (text ?? "").utf8) }
        writer.put(all: space.map { [$0] } ?? []) { $0.write(to: &$1) }
        if let unneededAt { writer.put(unneededAt) }
    }
}
