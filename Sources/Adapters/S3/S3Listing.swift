/// One page of a ListObjectsV2 response. A page may be short, or even empty, without being the last.
package struct S3Listing: Sendable, Equatable {
    let keys: [String]
    /// By key; empty unless the page has one for each.
    let sizes: [String: Int64]
    /// The continuation token; nil on the last page.
    let next: String?

    package init?(_ bytes: [UInt8]) {
        guard let document = S3Document(bytes) else { return nil }
        keys = document["ListBucketResult/Contents/Key"]
        let found = document["ListBucketResult/Contents/Size"].compactMap { Int64($0) }
        sizes = found.count == keys.count ? Dictionary(zip(keys, found), uniquingKeysWith: max) : [:]
        switch (document["ListBucketResult/IsTruncated"], document["ListBucketResult/NextContinuationToken"].first) {
        case (["false"], _): next = nil
        case (["true"], let token?) where !token.isEmpty: next = token
        default: return nil
        }
    }
}
