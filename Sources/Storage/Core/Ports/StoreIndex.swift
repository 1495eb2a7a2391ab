/// A holder's index as it was opened. It can always be rebuilt from the packs.
package struct StoreIndex: Sendable {
    package enum State: Sendable { case whole, mayLackRows, new }

    package let index: any ChunkIndex
    package let state: State
    /// Records that it knows all packs.
    package let complete: @Sendable () async throws -> Void
    package let close: @Sendable (_ isWhole: Bool) async -> Void

    package init(
        _ index: any ChunkIndex, _ state: State, complete: @escaping @Sendable () async throws -> Void,
        close: @escaping @Sendable (Bool) async -> Void
    ) {
        self.index = index
        self.state = state
        self.complete = complete
        self.close = close
    }
}
