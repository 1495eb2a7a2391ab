import QuloudCore
import QuloudOwner

/// `quloud stores replace`: fills a store that is configured to replace another, and checks it. It fails unless the
/// other can be removed then.
package struct ReplaceStoreRequest: Operation {
    package static let name = "replace-store"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// The new store.
    package var store: String

    package init(_ store: String) { self.store = store }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StoreStatus {
        let owner = try node.owner()
        let new = try owner.store(named: store)
        // The daemon may have finished it a moment ago.
        if let old = owner.context.stores.all.first(where: { owner.heir(of: $0)?.id == new.id }) {
            try await owner.fill(new, inPlaceOf: old, OperationEvent.observer(emit))
        }
        return try await owner.status(ofStore: store)
    }
}

/// `quloud stores remove`: what would have no replica left without a store. It changes nothing.
package struct StrandedDataRequest: Operation {
    package static let name = "stranded-data"
    package static let fabricNeed = FabricNeed.never

    package var store: String

    package init(_ store: String) { self.store = store }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [StrandedData] {
        let owner = try node.owner()
        let known = try owner.store(named: store)
        guard try await owner.bytes(onlyIn: known) > 0 else { return [] }
        return try await owner.strandedData(in: known)
    }
}
