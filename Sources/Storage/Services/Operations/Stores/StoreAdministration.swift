/// The changes to an own store that has been added. Commands and the web UI share them.
package protocol StoreAdministration: Sendable {
    /// - Parameter values: by the key of `[[store]]`, as they were typed.
    func change(_ name: String, to values: [String: String]) async throws
    /// - Parameter snapshots: how many the user has agreed to forget; nil for any number.
    func makeRoom(
        in name: String, by kind: RoomChoice.Kind, of backup: String?, upTo snapshots: Int?, emit: @escaping Emit
    )
        async throws -> MadeRoomReport
    /// Saves that `new` is to take the place of `old`. A running node then carries that out.
    /// - Returns: warnings.
    func beginReplacing(_ old: String, by new: String) async throws -> [String]
    /// Both stores stay.
    func stopReplacing(_ old: String) async throws
    /// - Parameter isForced: goes on even if it has the only replica of some data.
    func remove(_ name: String, isForced: Bool) async throws -> StoreRemoval
}

/// What came of removing an own store.
package struct StoreRemoval: Sendable {
    /// As it was before.
    package let status: StoreStatus?
    package let text: String
    /// What is left for root to do.
    package let advice: String?

    package init(status: StoreStatus?, text: String, advice: String? = nil) {
        (self.status, self.text, self.advice) = (status, text, advice)
    }
}
