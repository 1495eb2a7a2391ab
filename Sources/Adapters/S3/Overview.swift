// A blob store in an S3-compatible bucket or an rclone remote, on libcurl and expat.
//
// `BucketBlobStore` implements the port with the object operations of `S3Client`, which retries what `S3Connection`
// sends. `BucketAddress`, `S3Endpoint` and `S3Credentials` parse what the user supplies.
//
// In `Rclone`, `RcloneClient` has the same operations, and sends them to an `RcloneProcess` in an `RcloneSandbox`.
// `RemoteAddress` and `RemoteSettings` parse what the user supplies.
