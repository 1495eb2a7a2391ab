import QuloudS3

extension ForeignParser {
    static let buckets = [
        bucket(
            "s3-listing",
            "<ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a&amp;b</Key></Contents>"
                + "<NextContinuationToken>c=</NextContinuationToken></ListBucketResult>"
        ) { S3Listing($0) != nil },
        bucket("s3-document", "<?xml version=\"1.0\"?><Error><Code>SlowDown</Code></Error>") { S3Document($0) != nil },
        bucket("s3-marker", "quloud blobs 1\nstore \(String(repeating: "5a", count: 32))\n") {
            BucketMarker.store(in: $0) != nil
        },
        bucket("s3-credentials", "[default]\naws_access_key_id = a # b\nexport AWS_SECRET_ACCESS_KEY='c'\n") {
            (try? S3Credentials(file: $0)) != nil
        },
        bucket("s3-address", "s3://bucket/some/prefix/") { BucketAddress(String(decoding: $0, as: UTF8.self)) != nil },
        bucket("s3-range", "bytes 0-99/1000") { S3Part.range(String(decoding: $0, as: UTF8.self)) != nil },
        bucket("s3-endpoint", "http://[::1]:3900/") { S3Endpoint(String(decoding: $0, as: UTF8.self)) != nil },
    ]

    private static func bucket(
        _ name: String, _ sample: String, accepts: @escaping @Sendable ([UInt8]) -> Bool
    ) -> ForeignParser {
        ForeignParser(name) {
            [Array(sample.utf8)]
        } parse: {
            accepts($0) ? .taken : .refused
        }
    }
}
