import QuloudCore
import QuloudOwner

/// `quloud stores room NAME`: the ways to make room in an own store. It changes nothing.
package struct RoomRequest: Operation {
    package static let name = "store-room"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var store: String
    /// False for all choices without their sizes, which reads no manifest.
    package var weighs: Bool

    package init(_ store: String, weighs: Bool = true) { (self.store, self.weighs) = (store, weighs) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StoreRoomReport {
        let owner = try node.owner()
        await owner.context.stores.lookAgain.value()
        let known = try owner.store(named: store)
        guard known.store.role != nil else {
            throw Failure(.usage, "store \(store) is only read, so the node deletes nothing from it")
        }
        if !weighs { try known.requireWritable() }
        let choices = try await weighs ? owner.weighedRoomChoices(in: known) : owner.roomChoices(in: known)
        return StoreRoomReport(store: try await owner.status(ofStore: store), choices: choices)
    }
}

package struct StoreRoomReport: Codable, Sendable, Equatable {
    package var store: StoreStatus
    package var choices: [RoomChoice]
}

/// `quloud stores room NAME CHOICE`: forgets snapshots, and frees their space in an own store at once.
package struct MakeRoomRequest: Operation {
    package static let name = "make-room"
    package static let fabricNeed = FabricNeed.always

    package var store: String
    package var choice: RoomChoice

    package init(_ choice: RoomChoice, in store: String) { (self.store, self.choice) = (store, choice) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> MadeRoomReport {
        let owner = try node.owner()
        let known = try owner.store(named: store)
        try known.requireWritable()
        let named = Set(choice.snapshots)
        let gone = try await owner.context.catalog.allSnapshots().map(\.id).filter { named.contains($0.description) }
        let forgotten = try await owner.makeRoom(
            in: known, forgetting: Set(gone), sparesSnapshot: choice.kind != .old, OperationEvent.observer(emit))
        await owner.context.stores.lookAgain.value()
        let status = try await owner.status(ofStore: store)
        return MadeRoomReport(store: status, forgotten: forgotten, retried: owner.sets.retryForSpace())
    }
}

package struct MadeRoomReport: Codable, Sendable, Equatable {
    /// As it is afterwards.
    package var store: StoreStatus
    /// How many snapshots were forgotten.
    package var forgotten: Int
    /// The sets whose backups had failed for lack of space, and now start again.
    package var retried: [String]
}

extension KnownStore {
    fileprivate func requireWritable() throws(Failure) {
        guard writable == nil else { return }
        throw Failure(
            .failed, "cannot make room now (\(absence)); nothing was changed",
            hint: status.cause?.hint ?? "plug it in and mount it, then try again")
    }
}

extension OwnerService {
    func status(ofStore name: String) async throws -> StoreStatus {
        if let status = try await storeStatuses()?.first(where: { $0.name == name }) { return status }
        throw Failure(.notFound, "store \(name) was removed meanwhile")
    }
}
