import QuloudCore

extension HolderContext {
    /// Expired chunks are looked for only below this much free space, and only up to it.
    private static let headroom: Int64 = 64 << 20
    /// With less than this, an own store's trash is emptied early, while there is still space to copy packs.
    static let scarceSpace: Int64 = 128 << 20

    /// Bytes that may still be taken: what the operator gives, and what the disk has beyond its reserve. None when the
    /// disk or the index takes nothing any more, something is wrong with the store, or the node is leaving.
    package func freeBytes() async throws -> Int64 { max(0, try await balance() ?? 0) }

    /// As `freeBytes`, but negative when the store uses more than it may, and nil when it takes nothing for another
    /// reason.
    func balance() async throws -> Int64? { try await space()?.balance }

    /// - Parameter wakesDisk: false is content with what a sleeping disk said last.
    func space(wakesDisk: Bool = false) async throws -> StoreSpace? {
        guard await index.takesChanges else {
            watch.gaveUp("the index is read-only after a failed write")
            return nil
        }
        try await retryReading()
        let usage = try await index.usage()
        let used = usage.storedBytes + settings.overhead(of: usage.chunks)
        do throws(BlobStoreError) {
            let disk = try await diskFreeBytes(wakesDisk: wakesDisk)
            guard watch.problem == nil, departure.end == nil else { return nil }
            return StoreSpace(
                capacityLeft: settings.capacityBytes - used, diskFree: disk, reserve: settings.reserveFreeBytes)
        } catch {
            switch error.kind {
            case .absent where error.cause != .busy: watch.isAbsent(error)
            case .full:
                // A bucket at its cap, which only a refused write shows.
                watch.isAbsent(error)
                return StoreSpace(capacityLeft: settings.capacityBytes - used, diskFree: 0, reserve: 0)
            case .degraded: watch.gaveUp(error.description)
            default: throw error
            }
            return nil
        }
    }

    private func diskFreeBytes(wakesDisk: Bool) async throws(BlobStoreError) -> Int64 {
        // Nothing but measuring shows that a store is well again, or that other programs have made room. Strangers
        // can wait for that: their store is full whenever friends may still claim the rest of the disk.
        if !wakesDisk, watch.problem == nil, let disk = blobs as? any SleepingDisk,
            let free = await lastRoom.freeBytes(whileAsleep: disk, hour: settings.dailyHour, time),
            settings.isForStrangers || free - settings.reserveFreeBytes >= Self.headroom
        {
            return free
        }
        lastRoom.keep(nil)
        let free = try await blobs.room().freeBytes
        lastRoom.keep(free)
        watch.isPresent()
        return free
    }

    /// The bytes that `Admission` would still take, in all and from one member. What it would delete counts as free.
    func room(
        for member: NodeID?, _ usage: [[UInt8]: MemberUsage]
    ) async throws -> (forAll: Int64, forMember: Int64) {
        guard var space = try await space() else {
            if let member { owners.note(limit: nil, of: member) }
            return (0, 0)
        }
        if settings.emptiesTrashEarly { space.free(usage.values.reduce(0) { $0 + $1.storedBytes - $1.neededBytes }) }
        space.free(try await reclaimable(besides: space.balance, of: nil))
        let room = max(0, space.balance)
        guard let member else { return (room, room) }
        var left = grantLeft(to: member, usage)
        for tag in quotaTags(of: member) { left += try await reclaimable(besides: left, of: tag) }
        let limit = AdmissionRule.limit(on: Int(Announcement.roomMin), from: .owner, space, quotaLeft: left)
        owners.note(limit: limit, of: member)
        return (room, max(0, min(room, left)))
    }

    private func reclaimable(besides free: Int64, of member: [UInt8]?) async throws -> Int64 {
        guard free < Self.headroom else { return 0 }
        return try await ExpireLeases(self).reclaimable(upTo: Self.headroom - free, of: member)
    }

    /// Returns whether that deleted anything. What fails here fails again when chunks are stored, and is reported then.
    func emptyTrashEarly() async -> Bool {
        guard settings.emptiesTrashEarly, let usage = try? await index.usage(), usage.trashedChunks > 0 else {
            return false
        }
        let removed = try? await ExpireLeases(self).emptyTrash(early: settings.trash + .seconds(1))
        return removed ?? 0 > 0
    }
}
