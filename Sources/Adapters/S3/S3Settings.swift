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

    /// How long requests wait for a service that is overloaded or silent, however many attempts that takes.
    package var busyFor = Duration.zero

    /// How long Object Lock protects every object at least; zero without it.
    package var lockFor = Duration.zero
    package var terms = S3Terms.holder
    /// Bytes a second that one upload gets of a slow line, when all run at once.
    static let leastRate = 8 << 10

    /// The kernel takes megabytes at once, and nothing seems to move while it sends them.
    package func stallSeconds(sending bytes: Int) -> Int {
        stallSeconds + min(bytes, 4 << 20) / Self.leastRate * stallSeconds / 20
    }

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

/// What hints call the settings of a bucket.
package struct S3Terms: Sendable {
    let bucket: String
    let endpoint: String
    let region: String
    let key: String
    /// Besides raising the quota.
    let whenFull: String
    /// For a user who has denied deletion in order to protect the bucket.
    let insteadOfDenial: String

    package static let holder = S3Terms(
        bucket: "the name in [holder] store", endpoint: "[holder] s3_endpoint", region: "[holder] s3_region",
        key: "the key in [holder] s3_credentials_file", whenFull: "lower [holder] capacity", insteadOfDenial: "")
    package static let ownStore = S3Terms(
        bucket: "the bucket's name", endpoint: "the endpoint", region: "the region", key: "the access key",
        whenFull: "prune old snapshots",
        insteadOfDenial: "; to stop ransomware, use a bucket with Object Lock and --lock-for instead")
}
