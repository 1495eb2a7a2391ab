import QuloudS3

extension ConfigurationKey {
    static let bucketKeys: [ConfigurationKey] = [
        .text(
            "holder", "store", \.holder.store,
            """
            An S3-compatible bucket for stored blobs, such as "s3://bucket/prefix". It needs s3_endpoint and \
            s3_credentials_file. If empty, blobs are stored in blob_dir.
            """
        ) {
            $0.isEmpty || BucketAddress($0) != nil
                ? nil
                : "is not a bucket; use a value such as \"s3://bucket/prefix\", with letters, digits, \".\", \"-\" "
                    + "and \"_\". The server belongs in s3_endpoint, and a folder in blob_dir"
        },
        .text(
            "holder", "s3_endpoint", \.holder.s3Endpoint,
            "The URL of the S3 service, without the bucket's name, such as \"https://s3.example\"."
        ) {
            $0.isEmpty || S3Endpoint($0) != nil
                ? nil : "is not an endpoint; use a URL without a path, such as \"https://s3.example\""
        },
        .text("holder", "s3_region", \.holder.s3Region, "The bucket's region, as its provider names it.") {
            S3Endpoint.isRegion($0) ? nil : "is not a region; use a value such as \"eu-central-1\""
        },
        .path(
            "holder", "s3_credentials_file", \.holder.s3CredentialsFile,
            """
            A file with the lines "aws_access_key_id = ..." and "aws_secret_access_key = ...", readable only by its \
            owner. The node takes credentials from nowhere else.
            """
        ),
        .bytes(
            "holder", "s3_read_limit", \.holder.s3ReadLimit, in: 0...1 << 60,
            """
            How much audits and scrubs may download from the bucket in a calendar month. Audits need about twice the \
            stored size. Restores are never limited. 0 means unlimited.
            """
        ),
    ]
}
