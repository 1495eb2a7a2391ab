import QuloudCore
import QuloudHolder

/// The bucket in which a holder stores its blobs.
package struct BucketStatus: Codable, Sendable, Equatable {
    /// Such as "s3://bucket/prefix".
    package var address: String
    package var endpoint: String
    /// The calendar month of the two counts, such as "2026-03".
    package var month: String
    /// Bytes that audits have downloaded this month.
    package var auditedBytes: Int64
    /// Bytes that scrubs have downloaded this month.
    package var scrubbedBytes: Int64
    /// The monthly limit for both together; nil if there is none.
    package var limitBytes: Int64?
    /// Whether the limit has stopped audits.
    package var areAuditsCapped: Bool
    /// Whether the limit has stopped the scrub, which stops first.
    package var isScrubCapped: Bool
    /// The bucket keeps old versions, so deleting frees nothing by itself; nil if no response has shown that.
    package var isVersioned: Bool?
    /// Listing or deleting, if it failed the last time; nil otherwise.
    package var failing: [ChoreFailure]?

    package init(address: String, endpoint: String, reads: MonthlyReads, limit: Int64?, storedBytes: Int64) {
        (self.address, self.endpoint, limitBytes) = (address, endpoint, limit)
        (month, auditedBytes, scrubbedBytes) = (reads.month, reads.audited, reads.scrubbed)
        areAuditsCapped = !reads.allows(.audit, limit: limit, storedBytes: storedBytes)
        isScrubCapped = !reads.allows(.scrub, limit: limit, storedBytes: storedBytes)
    }
}
