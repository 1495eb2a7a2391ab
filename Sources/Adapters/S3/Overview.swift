// A blob store in an S3-compatible bucket, on libcurl and expat.
//
// `BucketBlobStore` implements the port with the object operations of `S3Client`, which retries what `S3Connection`
// sends. `BucketAddress`, `S3Endpoint` and `S3Credentials` parse what the user supplies.
