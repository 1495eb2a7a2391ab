import QuloudConfiguration
import QuloudCore

extension Configuration {
    /// The bucket node shares its owner's machine, so copies on its disk would be counted and protect nothing.
    func requireBucket() throws(Failure) {
        guard node.dataDirectory == ConfigurationPaths.bucketDataDirectory, holder.store.isEmpty else { return }
        throw Failure(
            .usage, "the bucket node has no bucket, and must not store on this machine's disk",
            hint: "set holder.s3_endpoint, holder.s3_credentials_file and holder.store with `quloud-bucket config set`")
    }
}
