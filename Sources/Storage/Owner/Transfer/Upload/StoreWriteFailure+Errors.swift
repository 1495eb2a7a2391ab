import QuloudCore

extension OwnerContext {
    /// Records in the table why a store did not take an upload, and returns that as the error to report. Nil for an
    /// error that is not the store's.
    func noteFailedWrite(_ error: any Error, at store: OwnStore) -> (any Error)? {
        let reason: String
        switch error {
        case let full as DestinationsFull:
            guard let shortage = full.shortages[store.id], shortage.isUnusable else {
                destinations.apply(.full(full.failure), to: store.id)
                return full
            }
            reason = "it is \(shortage.state)"
        case let known as StoreWriteFailure: reason = known.reason
        case let error as FabricError: reason = error.description
        case is NoHolders: reason = "it is no longer there"
        default: return nil
        }
        // A store that hangs or is gone fails an upload in many ways, and the table has the real cause.
        let cause = destinations[store.id].answersPromptly ? nil : destinations[store.id].cause
        let error = StoreWriteFailure(name: store.name, reason: cause?.message ?? reason, hint: cause?.hint)
        destinations.apply(.writeFailed(error.failure), to: store.id)
        return error
    }
}
