import QuloudCore
import Synchronization

/// A pack that stays in memory until its commit, because an object is written whole.
package final class BucketBatch: BlobBatch {
    package typealias Put = @Sendable ([UInt8]) async throws(BlobStoreError) -> Void

    /// Nil after the commit.
    private let object = Mutex<[UInt8]?>([])
    /// An instalment fits, so the pack is not copied as it grows. Pages that stay unused take no memory.
    private static let usualSize = 16 << 20
    private let isNew: Bool
    private let put: Put

    package init(isNew: Bool, _ put: @escaping Put) { (self.isNew, self.put) = (isNew, put) }

    package func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) throws(BlobStoreError) {
        guard isNew else { throw BlobStoreError(.failed, "cannot append to an object in a bucket") }
        try object.withLock { (object) throws(BlobStoreError) in
            guard var content = object.take() else { throw .committedBefore }
            let start = Int(offset)
            if start > 0 { content.reserveCapacity(Self.usualSize) }
            content += [UInt8](repeating: 0, count: max(0, start - content.count))
            content.replaceSubrange(start..<min(content.count, start + bytes.count), with: bytes)
            object = content
        }
    }

    package func commit() async throws(BlobStoreError) {
        guard let bytes = object.withLock({ $0.take() }) else { throw .committedBefore }
        if !bytes.isEmpty { try await put(bytes) }
    }
}
