import QuloudCore
import QuloudHolder
import QuloudTestKit

/// Makes a holder treat a store as it treats a bucket.
struct BucketLike: MeteredStore, WrappedStore {
    let budget = ReadBudget(limit: nil, from: MonthlyReads(month: "2027-01")) { "2027-01" }
    private let store: InMemoryBlobStore

    init(_ store: InMemoryBlobStore) { self.store = store }

    var isReadable: Bool { !store.isAbsent }

    var wrapped: any BlobStore { store }
    var appends: Bool { false }
}
