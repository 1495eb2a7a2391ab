import QuloudCore
import QuloudOwner

/// Keeps an owner's stores in line with the configuration, each with a `StoreSocket`.
package actor StoreKeeper {
    private let opener: StoreOpener
    private var context: OwnerContext { opener.context }
    private var sockets: [NodeID: (socket: StoreSocket, task: Task<Void, Never>)] = [:]
    /// How long work waits for a slow store if it has somewhere else to go.
    private static let patience: Duration = .seconds(10)

    /// - Parameters:
    ///   - isDaemon: watches for stores by itself. A command looks when it needs them.
    ///   - mayWrite: false during a recovery, and beside a running daemon.
    package init(
        _ context: OwnerContext, ports: StorePorts, isDaemon: Bool, mayWrite: Bool,
        note: @escaping @Sendable (Note) -> Void
    ) {
        opener = StoreOpener(context: context, ports: ports, mayWrite: mayWrite, isDaemon: isDaemon, note: note)
    }

    package func configure(_ stores: [OwnStore]) async throws {
        for known in context.stores.all {
            let new = stores.first { $0.id == known.id }
            if new?.site != known.store.site || new?.role != known.store.role || new?.name != known.store.name {
                await stop(known.id)
            }
        }
        try await forget(besides: stores)
        let records = stores.isEmpty ? [:] : try await context.observed(StoreRecord.self)
        context.stores.configure(stores, records: records, now: context.time.now)
        for store in stores where sockets[store.id] == nil {
            if records[store.id.description] == nil { try await context.note(about: store.id) }
            if context.stores[store.id]?.record.emptiedAt != nil {
                context.destinations.apply(.emptied(.emptied(store)), to: store.id)
            }
            let socket = StoreSocket(store, opener)
            sockets[store.id] = (socket, Task { [opener] in await socket.run(polls: opener.isDaemon) })
        }
        context.stores.lookAgain.set { [weak self] in await self?.lookAgain() }
        context.stores.awaitOpening.set { [weak self] in try await self?.awaitOpening($0) }
        context.stores.unmount.set(opener.ports.unmount)
        context.stores.checkDisks.set { [weak self] in await self?.checkDisks() }
        context.stores.examineSources.set { [weak self] in try await self?.examineSources(of: $0) }
    }

    /// Checks again which open disks are shared with a backup set, after the folders of the sets have changed.
    package func examineDisks() async throws {
        for known in context.stores.attached where known.store.site.isDisk {
            let sharesDisk = await opener.ports.sharesDisk(known.store.site)
            guard !Task.isCancelled else { return }
            try await context.note(about: known.id) { $0.sharesDisk = sharesDisk }
        }
    }

    private func examineSources(of snapshot: Snapshot) async throws {
        for known in context.stores.attached { try await opener.noteSources(of: [snapshot], onDiskOf: known.store) }
    }

    package func close() async {
        for id in sockets.keys.sorted() { await stop(id) }
    }

    private func checkDisks() async {
        // A command has only just opened its stores, and compared them.
        guard opener.isDaemon else { return }
        let disks = context.stores.attached.filter { $0.store.site.isDisk }.compactMap { sockets[$0.id]?.socket }
        for disk in disks { await disk.expectSpotCheck() }
        await look(at: disks)
    }

    private func lookAgain() async { await look(at: sockets.sorted { $0.key < $1.key }.map(\.value.socket)) }

    private func look(at sockets: [StoreSocket]) async {
        let looks = sockets.map { ($0, $0.askForLook()) }
        let start = context.time.uptime
        for (socket, number) in looks {
            // Time that earlier work has waited for a busy store counts too.
            let left = min(start, busySince(socket.id) ?? start) + Self.patience - context.time.uptime
            if left > .zero { _ = try? await context.time.limit(left) { try await socket.awaitLook(number) } }
        }
        for (socket, number) in looks where !socket.hasLooked(number) {
            if await !canGoOn(without: socket.id) { try? await socket.awaitLook(number) }
        }
    }

    private func awaitOpening(_ isNeeded: @Sendable (NodeID) -> Bool) async throws {
        let stores = context.stores
        func isAwaited(_ id: NodeID) -> Bool { stores[id]?.isBeingOpened == true && isNeeded(id) }
        let looks = sockets.sorted { $0.key < $1.key }.filter { isAwaited($0.key) }
            .map { (socket: $0.value.socket, number: $0.value.socket.askForLook()) }
        // The first store that opens may be enough.
        while looks.contains(where: { isAwaited($0.socket.id) && !$0.socket.hasLooked($0.number) }) {
            try await context.time.sleep(for: .milliseconds(250))
        }
    }

    /// The uptime since which its medium has not responded; nil if it does.
    private func busySince(_ id: NodeID) -> Duration? {
        let reachability = context.destinations[id].reachability
        return reachability.value == .busy ? reachability.since?.uptime : nil
    }

    private func canGoOn(without id: NodeID) async -> Bool {
        let hasPeers = (try? await context.holdingNodes().isEmpty) == false
        if opener.isDaemon { return hasPeers || !context.stores.attached.isEmpty }
        // A command does not come back to a store, so others must have all the data.
        guard busySince(id) != nil, context.stores[id]?.store.role != nil,
            let summary = try? await context.catalog.summary(), summary.chunks > 0
        else { return false }
        let complete = context.stores.attached.filter { summary.lacking(at: $0.id) == 0 }
        return (summary.reaches.keys + [.everywhere]).allSatisfy { reach in
            !reach.includes(store: id) || complete.contains { reach.includes(store: $0.id) }
                || reach.includesMembers && hasPeers && summary.chunksBelowQuorum == 0
        }
    }

    private func stop(_ id: NodeID) async {
        guard let (_, task) = sockets.removeValue(forKey: id) else { return }
        task.cancel()
        await task.value
    }

    /// Their copies no longer count. They are found again if the store is added again.
    private func forget(besides stores: [OwnStore]) async throws {
        let counting = Set(stores.filter { $0.role != nil }.map(\.id))
        for known in try await context.catalog.summary().stores where !counting.contains(known.holder.node.id) {
            try await context.catalog.setRole(nil, of: known.holder.node)
            try await context.catalog.keep(nil, as: .store, of: known.holder.node.id.description)
            try await context.catalog.keep(nil, as: .rehearsal, of: known.holder.node.id.description)
        }
        await opener.ports.keepIndexes(Set(stores.map(\.id)))
    }
}
