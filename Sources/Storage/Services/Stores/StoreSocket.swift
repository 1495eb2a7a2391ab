import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudRuntime

/// Watches the place of one store, runs its holder while the store is there, and tells the table of destinations what
/// it finds.
actor StoreSocket {
    private struct Looks {
        /// The numbers of the last look that was asked for, and of the last that has ended.
        var asked = 0
        var done = 0
        /// The store was unresponsive before, and is keeping this look waiting too.
        var isStalled = false
    }

    nonisolated let id: NodeID
    nonisolated let site: StoreSite
    private let opener: StoreOpener
    private var context: OwnerContext { opener.context }
    private var status: DestinationRecord { context.destinations[id] }
    private var medium: (any StoreMedium)?
    private var followingDelay: Task<Void, Never>?
    private var open: StoreHolder?
    /// The failure that was logged last, until a look succeeds.
    private var lastFailure: Failure?
    /// A holder has given up on the store, and none has read a pack since.
    private var isDoubted = false
    /// A holder has found most packs missing, and the store has not been listed since.
    private var missesPacks = false
    /// From `WatchedDisk`, before the last look.
    private var changeStamp: Int?
    /// Of a disk that is away, at the last look; nil if it was unplugged.
    private var mountPoints: [String]?
    private var isSpotCheckDue = false
    private var backoff = Backoff(.seconds(2), upTo: .seconds(120))
    private var sleep = SleepRule()
    private nonisolated let looks = Latest(Looks())

    private static let diskPause: Duration = .seconds(2)
    /// Providers bill every request.
    private static let serverPause: Duration = .seconds(300)
    /// A disk that was ejected and never unplugged must not stay unused for ever.
    private static let ejectedFor: Duration = .seconds(3600)

    init(_ store: OwnStore, _ opener: StoreOpener) { (id, site, self.opener) = (store.id, store.site, opener) }

    /// Returns the number of a look that begins after this call.
    nonisolated func askForLook() -> Int {
        looks.update { $0.asked += 1 }
        return looks.value.asked
    }

    /// Has the next look check the store's content too.
    func expectSpotCheck() { isSpotCheckDue = true }

    nonisolated func hasLooked(_ number: Int) -> Bool { looks.value.done >= number }

    /// Returns once that look has ended, or has shown that the store is still unresponsive.
    nonisolated func awaitLook(_ number: Int) async throws {
        try await looks.wait { $0.done >= number || $0.isStalled }
    }

    /// Runs until cancelled.
    /// - Parameter polls: also looks without being asked, unless that would keep a disk from sleeping.
    func run(polls: Bool) async {
        var pause = Duration.zero
        while await awaitReason(within: polls ? pause : nil) {
            let number = looks.value.asked
            if number > looks.value.done { sleep.wake(at: context.time.uptime) }
            if polls, await mayLeaveAsleep(), number <= looks.value.done { continue }
            pause = await look()
            looks.update { ($0.done, $0.isStalled) = (max($0.done, number), false) }
        }
        // Cancelled tasks cannot save anything.
        await Task { await self.detach(as: .closed) }.value
        looks.update { $0.done = .max }
    }

    private func awaitReason(within pause: Duration?) async -> Bool {
        let asked: @Sendable () async throws -> Void = { [looks] in try await looks.wait { $0.asked > $0.done } }
        if let pause { _ = try? await context.time.limit(pause, asked) } else { try? await asked() }
        return !Task.isCancelled
    }

    private func mayLeaveAsleep() async -> Bool {
        guard site.isDisk, let disk = (medium ?? (try? opener.ports.medium(site))) as? any SleepingDisk else {
            return false
        }
        // Nothing happens in its place when a disk comes or goes without being mounted there.
        let isAbsent = status.state == .away && context.stores[id]?.ejectedAt == nil
        if isAbsent, await currentMountPoints() != mountPoints { return false }
        let stamp = await disk.activityStamp()
        let time = context.time
        let mayLook = sleep.mayLook(stamp: stamp, hour: context.settings.dailyHour, now: time.now, uptime: time.uptime)
        return !mayLook && isSettled
    }

    private func currentMountPoints() async -> [String]? {
        guard let uuid = context.stores[id]?.record.volume.uuid else { return nil }
        return await opener.ports.mountPoints(uuid)
    }

    /// Whether another look could only find what the last one did, unless the kernel reports a change.
    private var isSettled: Bool {
        guard let known = context.stores[id], !known.isInUse, lastFailure == nil, open?.context.watch.problem == nil
        else { return false }
        if let ejectedAt = known.ejectedAt, context.time.uptime - ejectedAt >= Self.ejectedFor { return false }
        switch status.state {
        case .ready, .away, .emptied, .readOnly: return true
        case .busy, .unresponsive, .full, .refused: return false
        }
    }

    /// Returns the pause until the next look.
    private func look() async -> Duration {
        guard let known = context.stores[id] else { return Self.diskPause }
        do {
            try await noteChanges()
            try await follow(known)
            backoff.reset()
            lastFailure = nil
            return site.isDisk ? Self.diskPause : Self.serverPause
        } catch {
            guard !Task.isCancelled else { return .zero }
            let failure = Failure(error, of: known.store)
            let cause = (error as? BlobStoreError)?.cause
            if failure != lastFailure { tell(.ownStoreFailed, failure.message) }
            lastFailure = failure
            await detach(
                as: cause == .refused || failure.kind == .wrongKey ? .refused(failure) : .unresponsive(failure))
            guard cause == .unresponsive else { return backoff.next() }
            // The deadline has only just passed, so it also answers those who asked meanwhile.
            looks.update { $0.done = $0.asked }
            // Looking at a disk that hangs makes no call.
            return site.isDisk ? Self.diskPause : backoff.next()
        }
    }

    private func follow(_ known: KnownStore) async throws {
        var found = try await currentMedium().identity()
        if found != id, open != nil {
            // A medium stays with the mount that it found first.
            await detach(as: .opening)
            found = try await currentMedium().identity()
            tell(.ownStoreDetached, "it is no longer in \(site.place)")
        }
        guard found == id else { return try await noteAbsence(of: known, finding: found) }
        mountPoints = nil
        if known.whereabouts != nil { context.stores.change(id) { $0.whereabouts = nil } }
        if status.state == .emptied { apply(.closed) }
        if let ejectedAt = known.ejectedAt, context.time.uptime - ejectedAt < Self.ejectedFor {
            guard open != nil else { return await detach(as: .ejected) }
            tell(.ownStoreDetached, "it was ejected")
            await detach(as: .ejected)
            // The medium closes its files in the background, before its next call.
            _ = try await currentMedium().room()
            return
        }
        if await needsReopening() {
            await detach(as: .opening)
            return try await follow(known)
        }
        if try await failsSpotCheck(known) {
            tell(.ownStoreDetached, "files are missing from it, so it is compared with the catalog")
            await detach(as: .opening)
            return try await follow(known)
        }
        let medium = try currentMedium()
        if open == nil { try await attach(known, on: medium) }
        // A command closes everything when it ends.
        let isInUse = opener.isDaemon && !medium.rest()
        let room = try await medium.room()
        context.stores.change(id) { ($0.freeBytes, $0.isInUse) = (room?.freeBytes, isInUse) }
        if site.isDisk, let room { await open?.note(room, in: context) }
        // The kernel answers a look from its cache, even while another call is blocked.
        if site.isDisk, let delay = medium.delay.value { return apply(.busy(Failure(ofStore: delay))) }
        apply(.passedCheck(isChallenge: false))
    }

    /// A holder that has given up on its store begins afresh, and so does one whose disk was remounted with other rights.
    private func needsReopening() async -> Bool {
        guard let holder = open else { return false }
        isDoubted = holder.context.watch.problem != nil
        missesPacks = holder.context.watch.isDoubtful
        if isDoubted { return true }
        guard holder.writeObstacle != StoreHolder.readOnly else { return false }
        return await medium?.writeObstacle() != holder.writeObstacle
    }

    private func noteChanges() async throws {
        guard opener.isDaemon, site.isDisk, let disk = try currentMedium() as? any WatchedDisk else { return }
        let stamp = await disk.changeStamp()
        if stamp != changeStamp { (changeStamp, isSpotCheckDue) = (stamp, true) }
    }

    /// Opening the store again finds out what exactly it has lost, and makes the folders that are missing.
    private func failsSpotCheck(_ known: KnownStore) async throws -> Bool {
        // Another machine may prune a store that is only read.
        guard isSpotCheckDue, let holder = open, holder.writeObstacle != StoreHolder.readOnly,
            holder.medium.delay.value == nil
        else { return false }
        isSpotCheckDue = false
        do { return try await StoreComparison(context, known.store, holder, note: opener.note).findsLoss() } catch {
            try Task.checkCancellation()
            // A folder of packs was deleted while it was open. Other errors are for the work that meets them to judge.
            guard let error = error as? BlobStoreError else { return false }
            return error.kind == .absent && error.cause == nil
        }
    }

    private func noteAbsence(of known: KnownStore, finding other: NodeID?) async throws {
        context.stores.change(id) { $0.ejectedAt = nil }
        if known.record.emptiedAt == nil {
            guard try await isEmptied(known, finding: other) else {
                let whereabouts = await whereabouts(of: known)
                context.stores.change(id) { $0.whereabouts = whereabouts }
                return await detach(as: whereabouts == nil ? .unplugged : .ejected)
            }
            // Repair goes by the catalog's counts. Opening the store gives it its role back.
            let held = try await context.catalog.summary().stores.first { $0.holder.node.id == id }
            if let held, held.role == .counted { try await context.catalog.setRole(.extra, of: held.holder.node) }
            try await context.note(about: id) { [now = context.time.now] in $0.emptiedAt = now }
            // What rehearsals have shown is not true of a store that starts again.
            try await context.catalog.keep(nil, as: .rehearsal, of: id.description)
            tell(.ownStoreFailed, Failure.emptied(known.store).message)
        }
        await detach(as: .emptied(.emptied(known.store, hasOther: other != nil)))
    }

    /// Reads a disk that is mounted elsewhere only when its mounts have changed.
    private func whereabouts(of known: KnownStore) async -> DiskWhereabouts? {
        let points = await currentMountPoints()
        guard points != mountPoints else { return points == nil ? nil : known.whereabouts }
        mountPoints = points
        guard let points else { return nil }
        guard !points.isEmpty else { return .unmounted }
        for folder in DiskWhereabouts.candidates(for: site.place, on: points) {
            guard let medium = try? opener.ports.medium(StoreSite(folder)) else { continue }
            defer { medium.close() }
            if (try? await medium.identity()) == id { return .moved(to: folder) }
        }
        // A clone has the same UUID, and may have another store.
        return nil
    }

    /// Whether this is the very file system or bucket that had the store.
    private func isEmptied(_ known: KnownStore, finding other: NodeID?) async throws -> Bool {
        if !site.isDisk { return true }
        // Cloned disks share their id, so one with another store may be the other disk of a rotation.
        guard other == nil, let fileSystem = known.record.fileSystem else { return false }
        let medium = try currentMedium()
        // A disk may be mounted or unmounted between any two calls.
        guard try await medium.fileSystemID() == fileSystem, try await medium.identity() == nil else { return false }
        return try await medium.fileSystemID() == fileSystem
    }

    private func currentMedium() throws -> any StoreMedium {
        if let medium { return medium }
        let new = try opener.ports.medium(site)
        medium = new
        let changes = new.delay.changes()
        followingDelay = Task {
            if let delay = new.delay.value { note(delay) }
            for await _ in changes { note(new.delay.value) }
        }
        return new
    }

    private func note(_ delay: BlobStoreError?) {
        guard !Task.isCancelled else { return }
        looks.update { $0.isStalled = delay != nil && status.state == .unresponsive && open == nil }
        guard let delay else {
            if status.reachability.value == .busy { apply(.recovered) }
            return
        }
        if status.mayRead { apply(.busy(Failure(ofStore: delay))) }
        // Only a look decides that it is unresponsive: a bucket may be slow with one object alone.
        if open != nil { _ = askForLook() }
    }

    private func attach(_ known: KnownStore, on medium: any StoreMedium) async throws {
        apply(.opening)
        isSpotCheckDue = false
        // Opening fails unless the store is still there, so this is not the id of the mount point.
        let fileSystem = site.isDisk ? try await medium.fileSystemID() : "\(site.endpoint) \(site.place)"
        // A store in a new place may be an incomplete copy.
        // rclone cannot have a server sync, so one that was down may have lost its newest packs.
        let wasDown = lastFailure != nil && StoreKind(place: site.place) == .remote
        let mayLackPacks =
            wasDown || missesPacks || known.record.emptiedAt != nil || known.record.fileSystem != fileSystem
        let opened = try await opener.open(known.store, on: medium, mayLackPacks: mayLackPacks)
        (open, missesPacks) = (opened, false)
        if isDoubted || context.stores[id]?.record.failures.of(.listing) != nil {
            try await opened.requireReadablePacks()
        }
        try await context.note(about: id) { ($0.fileSystem, $0.emptiedAt) = (fileSystem, nil) }
        apply(.attached)
        if let obstacle = opened.faultyObstacle { apply(.readOnly(.unwritable(known.store, because: obstacle))) }
        context.stores.change(id) { ($0.attached, $0.ejectedAt) = (opened, nil) }
        if opener.isDaemon { tell(.ownStoreAttached, "it was found in \(site.place)") }
    }

    private func detach(as event: DestinationEvent) async {
        followingDelay?.cancel()
        apply(event)
        context.stores.change(id) { ($0.attached, $0.isInUse) = (nil, false) }
        let (old, oldMedium) = (open, medium)
        (open, medium) = (nil, nil)
        guard let old else { return oldMedium?.close() ?? () }
        await old.close()
        do { try await context.note(about: id) { [now = context.time.now] in $0.seenAt = now } } catch {
            tell(.ownStoreFailed, "cannot save when it was last seen: \(Failure(explaining: error).message)")
        }
    }

    private func apply(_ event: DestinationEvent) { context.destinations.apply(event, to: id) }

    private func tell(_ event: NodeEvent, _ text: String) {
        // A command reports the state of its stores in its result.
        guard opener.isDaemon else { return }
        opener.note(Note(event, subject: "store \(context.stores[id]?.store.name ?? id.short)", text))
    }
}
