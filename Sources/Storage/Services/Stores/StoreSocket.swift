import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudRuntime

/// Watches the place of one store, and runs its holder while the store is there.
actor StoreSocket {
    nonisolated let id: NodeID
    nonisolated let site: StoreSite
    private let opener: StoreOpener
    private var context: OwnerContext { opener.context }
    private var medium: (any StoreMedium)?
    private var open: (holder: StoreHolder, index: StoreIndex)?
    private var backoff = Backoff(.seconds(2), upTo: .seconds(120))
    /// The numbers of the last look that was asked for, and of the last that has ended.
    private nonisolated let looks = Latest((asked: 0, done: 0))

    private static let diskPause: Duration = .seconds(2)
    /// Providers bill every request.
    private static let bucketPause: Duration = .seconds(300)
    /// A disk that was ejected and never unplugged must not stay unused for ever.
    private static let ejectedFor: Duration = .seconds(3600)

    init(_ store: OwnStore, _ opener: StoreOpener) { (id, site, self.opener) = (store.id, store.site, opener) }

    /// Returns once a look has ended that began after this call.
    nonisolated func lookAgain() async throws {
        var number = 0
        looks.update {
            $0.asked += 1
            number = $0.asked
        }
        try await looks.wait { $0.done >= number }
    }

    /// Runs until cancelled.
    /// - Parameter polls: also looks without being asked.
    func run(polls: Bool) async {
        var pause = Duration.zero
        while await awaitReason(within: polls ? pause : nil) {
            let number = looks.value.asked
            pause = await look()
            looks.update { $0.done = number }
        }
        // Cancelled tasks cannot save anything.
        await Task { await self.detach(as: .unchecked) }.value
        looks.update { $0.done = .max }
    }

    private func awaitReason(within pause: Duration?) async -> Bool {
        let asked: @Sendable () async throws -> Void = { [looks] in try await looks.wait { $0.asked > $0.done } }
        if let pause { _ = try? await context.time.limit(pause, asked) } else { try? await asked() }
        return !Task.isCancelled
    }

    /// Returns the pause until the next look.
    private func look() async -> Duration {
        guard let known = context.stores[id] else { return Self.diskPause }
        do {
            try await follow(known)
            backoff.reset()
            return site.isBucket ? Self.bucketPause : Self.diskPause
        } catch {
            guard !Task.isCancelled else { return .zero }
            let failure = Failure(ofStore: error)
            if case .failed(failure) = known.condition {} else { tell(.ownStoreFailed, failure.message) }
            await detach(as: .failed(failure))
            return backoff.next()
        }
    }

    private func follow(_ known: KnownStore) async throws {
        // A holder that has given up on its store begins afresh.
        if open?.holder.context.watch.problem != nil { await detach(as: .opening) }
        var found = try await currentMedium().identity()
        if found != id, open != nil {
            await detach(as: .unplugged)
            tell(.ownStoreDetached, "it is no longer in \(site.place)")
            found = try await currentMedium().identity()
        }
        guard found == id else {
            if site.isBucket { throw Failure.emptyBucket(at: site, hasOther: found != nil) }
            context.stores.change(id) { $0.ejectedAt = nil }
            return await detach(as: .unplugged)
        }
        if let ejectedAt = known.ejectedAt, context.time.uptime - ejectedAt < Self.ejectedFor {
            if open != nil { tell(.ownStoreDetached, "it was ejected") }
            return await detach(as: .ejected)
        }
        if let obstacle = open?.holder.faultyObstacle, await medium?.writeObstacle() != obstacle {
            await detach(as: .opening)
        }
        let medium = try currentMedium()
        if open == nil { try await attach(known, on: medium) }
        let room = try await medium.room()
        // A command closes everything when it ends.
        let isInUse = opener.isDaemon && !medium.rest()
        context.stores.change(id) { ($0.freeBytes, $0.isInUse) = (room?.freeBytes, isInUse) }
    }

    private func currentMedium() throws -> any StoreMedium {
        let current = try medium ?? opener.ports.medium(site)
        medium = current
        return current
    }

    private func attach(_ known: KnownStore, on medium: any StoreMedium) async throws {
        // A store that keeps failing stays so in status.
        if case .failed = known.condition {} else { context.stores.change(id) { $0.condition = .opening } }
        let opened = try await opener.open(known.store, on: medium)
        open = opened
        context.stores.change(id) { ($0.condition, $0.ejectedAt, $0.writeFailure) = (.attached(opened.0), nil, nil) }
        if opener.isDaemon { tell(.ownStoreAttached, "found it in \(site.place)") }
    }

    private func detach(as condition: KnownStore.Condition) async {
        context.stores.change(id) { known in
            known.condition = condition
            known.isInUse = false
            if known.isAway { known.writeFailure = nil }
        }
        let (old, oldMedium) = (open, medium)
        (open, medium) = (nil, nil)
        guard let old else { return oldMedium?.close() ?? () }
        await old.holder.close()
        await old.index.close(true)
        do { try await context.note(about: id) { [now = context.time.now] in $0.seenAt = now } } catch {
            tell(.ownStoreFailed, "cannot save when it was last seen: \(Failure(explaining: error).message)")
        }
    }

    private func tell(_ event: NodeEvent, _ text: String) {
        // A command reports the state of its stores in its result.
        guard opener.isDaemon else { return }
        opener.note(Note(event, subject: "store \(context.stores[id]?.store.name ?? id.short)", text))
    }
}

extension Failure {
    /// The hints of `BlobStoreError` are about a holder's volume.
    package init(ofStore error: any Error) {
        guard let error = error as? BlobStoreError, error.kind != .full else {
            self.init(explaining: error)
            return
        }
        self.init(.failed, error.description, hint: "`quloud help stores` explains the settings of a store")
    }

    fileprivate static func emptyBucket(at site: StoreSite, hasOther: Bool) -> Failure {
        Failure(
            .notFound, "\(site.place) \(hasOther ? "contains another store" : "no longer contains the store")",
            hint: "if it was deleted from a versioned bucket, `quloud restore --from` with --as-of still reads it; "
                + "to start again, remove the store and add one with a new prefix")
    }
}
