import QuloudCore
import QuloudS3

extension ForeignParser {
    static let buckets = [
        bucket(
            "s3-listing",
            "<ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a&amp;b</Key></Contents>"
                + "<NextContinuationToken>c=</NextContinuationToken></ListBucketResult>"
        ) { S3Listing($0) != nil },
        bucket(
            "s3-versions",
            "<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>a</NextKeyMarker><Version><Key>a</Key>"
                + "<VersionId>1</VersionId><LastModified>2027-01-02T03:04:05Z</LastModified></Version></ListVersionsResult>"
        ) { S3Versions($0) != nil },
        bucket(
            "s3-lifecycle",
            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule>"
                + "</LifecycleConfiguration>"
        ) { S3Lifecycle($0, prefix: "nas/") != nil },
        bucket("store-key", "quloud store key 1\n\(String(repeating: "5a", count: 32))\nAAAA\n") {
            StoreKeyFile($0) != nil
        },
        bucket("store-plain-key", "quloud node key 1\n\(String(repeating: "5a", count: 32))\n") {
            StoreKeyFile.secret(inPlain: $0) != nil
        },
        bucket("saved-head", "\0\u{1}" + String(repeating: "k", count: 70)) { SavedHead($0) != nil },
        bucket("s3-document", "<?xml version=\"1.0\"?><Error><Code>SlowDown</Code></Error>") { S3Document($0) != nil },
        bucket("s3-marker", "quloud blobs 1\nstore \(String(repeating: "5a", count: 32))\n") {
            BucketMarker.store(in: $0) != nil
        },
        bucket("s3-credentials", "[default]\naws_access_key_id = a # b\nexport AWS_SECRET_ACCESS_KEY='c'\n") {
            (try? S3Credentials(file: $0)) != nil
        },
        bucket("s3-credentials-csv", "Access key ID,Secret access key\na,\"b\"\n") {
            (try? S3Credentials(file: $0)) != nil
        },
        bucket("s3-credentials-json", #"{"a":[{"accessKey":"a","secretKey":"b"}]}"#) {
            (try? S3Credentials(file: $0)) != nil
        },
        bucket("s3-address", "s3://bucket/some/prefix/") { BucketAddress(String(decoding: $0, as: UTF8.self)) != nil },
        bucket("rclone-address", "rclone:box:some/path/") { RemoteAddress(String(decoding: $0, as: UTF8.self)) != nil },
        bucket(
            "rclone-settings", "[a]\ntype = union\nupstreams = \"b:x y\" b:z\n[b]\ntype = s3\nk_file = base64:AA==\n"
        ) {
            (try? RemoteSettings("a", copy: $0, from: "")) != nil
        },
        bucket("rclone-error", "read failed: <a>b</a>: 401 Unauthorized") {
            RcloneFault(status: 500, text: String(decoding: $0, as: UTF8.self), hiding: ["secret"]) == .login
        },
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
