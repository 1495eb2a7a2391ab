package import QuloudCore
import Synchronization

/// A batch that keeps its writes in memory until they are committed.
package final class CollectedWrites: BlobBatch {
    package typealias Write = (offset: Int64, bytes: [UInt8])

    /// Nil once they have been committed.
    private let writes = Mutex<[Write]?>([])
    private let admit: @Sendable () throws(BlobStoreError) -> Void
    private let put: @Sendable ([Write]) async throws(BlobStoreError) -> Void

    /// - Parameter admit: called for each write; throws when it is to fail.
    package init(
        admit: @escaping @Sendable () throws(BlobStoreError) -> Void = {},
        put: @escaping @Sendable ([Write]) async throws(BlobStoreError) -> Void
    ) {
        self.admit = admit
        self.put = put
    }

    package func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
        try admit()
        guard writes.withLock({ $0?.append((offset, Array(bytes))) }) != nil else { throw .committedBefore }
    }

    package func commit() async throws(BlobStoreError) {
        guard let taken = writes.withLock({ $0.take() }) else { throw .committedBefore }
        try await put(taken)
    }
}
