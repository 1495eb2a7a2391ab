import QuloudCore
import QuloudOwner

/// Keeps an owner's stores in line with the configuration, each with a `StoreSocket`.
package actor StoreKeeper {
    private let opener: StoreOpener
    private var context: OwnerContext { opener.context }
    private var sockets: [NodeID: (socket: StoreSocket, task: Task<Void, Never>)] = [:]
    /// How long a daemon's work waits for a slow store if it has somewhere else to go.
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
    }

    package func close() async {
        for id in sockets.keys.sorted() { await stop(id) }
    }

    private func lookAgain() async {
        let all = sockets.values.map(\.socket)
        let done = Promise<Void>()
        let looks = Task {
            await withDiscardingTaskGroup { group in
                for socket in all { group.addTask { try? await socket.lookAgain() } }
            }
            done.fulfil(.success(()))
        }
        defer { looks.cancel() }
        try? await done.wait(atMost: Self.patience, context.time)
        guard done.current == nil else { return }
        let hasPeers = (try? await context.holdingNodes().isEmpty) == false
        if !opener.isDaemon || !hasPeers && context.stores.attached.isEmpty { try? await done.value() }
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
        }
        await opener.ports.keepIndexes(Set(stores.map(\.id)))
    }
}
