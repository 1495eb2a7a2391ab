/// Where a bucket is, and how long its client keeps trying.
package struct S3Settings: Sendable {
    package let address: BucketAddress
    package let endpoint: S3Endpoint
    package let region: String
    package var attemptsMax = 6
    /// A request fails when next to nothing has moved for this long.
    package var stallSeconds = 20
    /// No attempt begins later than this after the first.
    static let retryWithin: Duration = .seconds(30)

    package init(address: BucketAddress, endpoint: S3Endpoint, region: String) {
        (self.address, self.endpoint, self.region) = (address, endpoint, region)
    }

    /// Exponential backoff with jitter, and at least what the server asked for. Nil means giving up.
    /// - Parameter draw: uniform in `0 ..< 1`.
    func pause(afterAttempt attempt: Int, elapsed: Duration, retryAfter: Duration?, draw: Double) -> Duration? {
        let pause = max(retryAfter ?? .zero, .milliseconds(25 << attempt) * (1 + draw))
        return attempt < attemptsMax && elapsed + pause <= Self.retryWithin ? pause : nil
    }
}
