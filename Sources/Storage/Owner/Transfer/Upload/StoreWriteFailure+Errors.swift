import QuloudCore

extension StoreWriteFailure {
    /// Nil for an error that is not the store's.
    init?(_ error: any Error, at store: OwnStore) {
        name = store.name
        switch error {
        case let known as StoreWriteFailure: reason = known.reason
        case let stall as UploadStalled: reason = "it has not confirmed any data for \(stall.length)"
        case is HoldersFull: reason = nil
        case let error as FabricError: reason = error.description
        case is NoHolders: reason = "it is no longer there"
        default: return nil
        }
    }
}
