import QuloudCore

/// The trustees that held a vault's deed and their part of its key when the owner last asked.
package struct TrusteeConfirmation: Sendable, Equatable {
    /// Hash of the deed, in hexadecimal.
    package let deed: String
    package let trustees: Set<NodeID>
    package let at: Timestamp

    package init(deed: String, trustees: Set<NodeID>, at: Timestamp) {
        (self.deed, self.trustees, self.at) = (deed, trustees, at)
    }
}

extension OwnerService {
    /// Starts from the confirmations of an earlier process, by vault, and passes every change to `save`.
    package func resume(
        _ confirmations: [String: TrusteeConfirmation],
        saving save: @escaping @Sendable ([String: TrusteeConfirmation]) -> Void
    ) {
        trusts.resume(confirmations, saving: save)
    }
}
