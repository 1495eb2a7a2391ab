import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

extension HolderRole {
    func status(isBrokerAway: Bool) async throws -> HolderStatus {
        let values = context.counters.values
        // Measuring the room tells whether the store takes anything.
        let free = try await context.freeBytesSoon()
        var status = HolderStatus(
            usage: try await context.index.usage(), problem: context.problem(measured: free),
            unreadable: values.unreadable,
            capacityBytes: context.settings.capacityBytes, freeBytes: free ?? 0, leavesAt: context.departure.end,
            dropped: values.dropped)
        let fault = context.watch.fault ?? (free == nil ? .hung : nil)
        status.fault = fault.map { "\($0)" }
        status.indexChecked = context.indexCheck.value
        if case .bucket(let upkeep) = store {
            status.bucket = upkeep.bucket.status(upkeep.gate.budget.reads, storedBytes: status.storedBytes)
            if upkeep.isVersioned.value == true { status.bucket?.isVersioned = true }
            status.bucket?.failing = upkeep.gate.failures.isEmpty ? nil : upkeep.gate.failures
            status.problem = status.problem ?? context.watch.archival
            if status.problem == nil, !host.isComplete {
                status.problem = "the holder answers no requests until it has checked its index against the bucket"
            }
        }
        let missed =
            isBrokerAway
            ? [:] : context.absences.missed(at: context.time.now, listeningFor: context.time.uptime - context.startedAt)
        status.missed = missed.sorted { $0.key < $1.key }.map {
            HolderStatus.Missed(node: $0.key.description, lastHeardAt: $0.value.lastHeard.milliseconds)
        }
        let incompatible = context.owners.incompatible(with: context.settings.profile).sorted { $0.key < $1.key }
        if !incompatible.isEmpty {
            status.incompatible = incompatible.map { .init(node: $0.key.description, runs: NodeVersion($0.value)) }
        }
        status.members = try await MemberHoldings.all(in: context).map(HeldMember.init)
        return status
    }

    /// What the index says, without opening anything else.
    static func offlineStatus(_ configuration: Configuration, directory: DataDirectory) async throws -> HolderStatus {
        var usage = HolderUsage()
        // Not to be made here: a missing one is made anew from the blobs when the node starts.
        if directory.hasIndex {
            let index = try await SQLiteChunkIndex.open(at: directory.index)
            usage = try await index.usage()
            try? await index.close()
        }
        let blobs = directory.blobs(configuration.holder)
        let settings = HolderSettings(configuration)
        var problem: String?
        var free: Int64 = 0
        var bucketStatus: BucketStatus?
        do {
            if let bucket = ConfiguredBucket(configuration.holder) {
                bucketStatus = bucket.status(
                    ReadsFile(directory).read(limit: bucket.readLimit), storedBytes: usage.storedBytes)
                free = .max
            } else {
                let hasStore = try StoreOpening(directory: directory, blobs: blobs).inspect() != nil
                let place = try FileDescriptor.open(
                    Array((hasStore ? blobs : directory.path).utf8), O_RDONLY | O_DIRECTORY)
                free = try place.room().free - settings.reserveFreeBytes
            }
        } catch {
            problem = Failure(explaining: error).message
        }
        var status = HolderStatus(
            usage: usage, problem: problem, unreadable: 0, capacityBytes: settings.capacityBytes,
            freeBytes: max(0, min(settings.capacityBytes - usage.storedBytes, free)),
            leavesAt: Departure(in: directory.state).end, dropped: [:])
        status.bucket = bucketStatus
        return status
    }
}

extension HolderContext {
    /// For a report, which must not wait for a disk that hangs. Nil if the disk did not respond.
    func freeBytesSoon() async throws -> Int64? {
        try await time.limit(.seconds(15)) { try await withoutAwaitingCancellation { try await self.freeBytes() } }
    }

    /// - Parameter free: from `freeBytesSoon`.
    func problem(measured free: Int64?) -> String? {
        watch.problem ?? (free == nil ? "the disk is slow to respond" : nil)
    }
}
