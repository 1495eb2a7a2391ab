import QuloudCore

extension DataDirectory {
    /// As `nodeKeyFault`. A recovery keeps the key elsewhere until it is complete.
    var ownerKeyFault: Failure? {
        guard hadNode, !isRecovering else { return nil }
        return Self.fault(of: ownerKey) { _ = try OwnerKeyFile(path: ownerKey).headKey() }
    }
}
