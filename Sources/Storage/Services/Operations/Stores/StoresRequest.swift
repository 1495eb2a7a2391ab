import QuloudCore
import QuloudOwner
import QuloudRuntime

/// `quloud stores`: the own disks and buckets, as they are now.
package struct StoresRequest: Operation {
    package static let name = "stores"
    package static let fabricNeed = FabricNeed.never

    /// A store that is to be used again, although it was ejected.
    package var resumed: String?
    /// A store whose `soleBytes` are wanted.
    package var weighed: String?

    package init(resuming: String? = nil, weighing: String? = nil) { (resumed, weighed) = (resuming, weighing) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [StoreStatus] {
        let owner = try node.owner()
        if let known = try? resumed.map(owner.store) { owner.context.stores.change(known.id) { $0.ejectedAt = nil } }
        await owner.context.stores.lookAgain.value()
        var statuses = try await owner.storeStatuses() ?? []
        if let index = statuses.firstIndex(where: { $0.name == weighed }) {
            statuses[index].soleBytes = try await owner.bytes(onlyIn: owner.store(named: statuses[index].name))
        }
        return statuses
    }
}

/// `quloud stores eject`: brings a disk up to date, closes it, and unmounts it if `stores add` has mounted it.
package struct EjectStoreRequest: Operation {
    package static let name = "eject-store"
    package static let fabricNeed = FabricNeed.always
    package var store: String
    /// Does not let it catch up first.
    package var isImmediate: Bool

    package init(_ store: String, isImmediate: Bool = false) { (self.store, self.isImmediate) = (store, isImmediate) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StoreStatus {
        let owner = try node.owner()
        let (context, known) = (owner.context, try owner.store(named: store))
        guard known.store.site.isDisk else {
            let kind = known.store.site.kind.rawValue
            throw Failure(.usage, "\(store) is a \(kind), which cannot be ejected", hint: "see `quloud help stores`")
        }
        // Once it is ejected, only the catalog speaks of it, which knows nothing of what was found there.
        let refusal = known.status.state == .refused ? known.status.cause : nil
        if !isImmediate, known.writable != nil {
            // A moment later, the new head would miss this disk. A full disk must still be ejected, so this may fail.
            do { try await owner.saveSettings() } catch { owner.logger.tellFailure(of: "saving the settings", error) }
            if try await !owner.currentStores().contains(known.id) {
                try await owner.catchUpStores(observer: OperationEvent.observer(emit))
            }
        }
        context.stores.change(known.id) { $0.ejectedAt = context.time.uptime }
        try await owner.awaitRehearsalEnd(of: known.id)
        await context.stores.lookAgain.value()
        try await context.stores.known.wait { $0.first { $0.id == known.id }?.attached == nil }
        if let record = context.stores[known.id]?.status, record.mayHang {
            let cause = record.cause.map { ": \($0.message)" } ?? ""
            throw Failure(
                .failed, "\(store) is not responding, and may still be in use\(cause)",
                hint: "check the disk and its cable, then run `quloud stores eject \(Wording.argument(store))` again; "
                    + "if it stays that way, unplug it anyway: the node checks the store when it is back")
        }
        try await context.stores.unmount.value(known.store.site)
        await context.stores.lookAgain.value()
        guard var status = try await owner.storeStatuses()?.first(where: { $0.name == store }) else {
            throw Failure(.notFound, "store \(store) was removed meanwhile")
        }
        if let refusal { (status.isCurrent, status.problem, status.hint) = (false, refusal.message, refusal.hint) }
        return status
    }
}
