import QuloudCore
import QuloudS3

extension ConfigurationKey {
    /// The keys of a `[[store]]`.
    package static let storeKeys: [ConfigurationKey] = [
        .text(store, "name", \.store.name, "What commands and status call it.") {
            OwnStore.isName($0) ? nil : "is not a name; use up to 64 letters, digits, \".\", \"-\" and \"_\""
        },
        .text(
            store, "place", \.store.place,
            "The absolute path at which the disk is mounted, a bucket such as \"s3://bucket/prefix\", or a remote such "
                + "as \"rclone:box:backups\"."
        ) {
            guard StoreKind(place: $0) != .remote else {
                return RemoteAddress($0) != nil
                    ? nil : "is not a remote such as \"rclone:box:backups\"; set any options with `rclone config`"
            }
            return $0.hasPrefix("/") || BucketAddress($0) != nil
                ? nil
                : "is neither an absolute path nor a bucket such as \"s3://bucket/prefix\", with letters, digits, "
                    + "\".\", \"-\" and \"_\""
        },
        .text(store, "id", \.store.id, "Tells this store from any other in its place. `quloud stores add` sets it.") {
            NodeID(hex: $0)?.description == $0 ? nil : "is not the id of a store; add it with `quloud stores add`"
        },
        .flag(
            store, "off_site", \.store.isOffSite,
            "Whether it would survive a fire here. For a disk, this applies only while it is unplugged."),
        .duration(
            store, "away_max", \.store.awayMax, in: .seconds(1)...(.seconds(3660 * 86_400)),
            "How long a disk may go without catching up, before status raises an alarm."),
        .text(
            store, "endpoint", \.store.endpoint,
            "For a bucket: the URL of the S3 service, without the bucket's name, such as \"https://s3.example\"."
        ) {
            $0.isEmpty || S3Endpoint($0) != nil
                ? nil : "is not an endpoint; use a URL without a path, such as \"https://s3.example\""
        },
        .text(store, "region", \.store.region, "The bucket's region, as its provider names it.") {
            S3Endpoint.isRegion($0) ? nil : "is not a region; use a value such as \"eu-central-1\""
        },
        .path(
            store, "credentials_file", \.store.credentialsFile,
            """
            A file with the bucket's "aws_access_key_id" and "aws_secret_access_key", or the copy of a remote's \
            settings that `quloud stores add` makes. Mode 0600.
            """),
        .flag(
            store, "counts", \.store.counts,
            "Whether a bucket or remote counts towards [owner] replicas, so that holders get one replica fewer."),
        .number(
            store, "sample_percent", \.store.samplePercent, in: 0...100,
            "The share of a bucket or remote that checks may download in a month."),
        .duration(
            store, "lock_for", \.store.lockFor, in: .zero...(.seconds(366 * 86_400)),
            """
            Keeps every object under Object Lock for at least this long from now, and for up to twice as long: \
            1d to 366d. Nobody can lift these locks. 0s sets none.
            """),
        .flag(
            store, "read_only", \.store.isReadOnly,
            "Only restores use it, and its replicas do not count. This is for a disk that a friend handed back."),
        .number(
            store, "as_of", \.store.asOf, in: 0...1 << 36,
            "Reads a versioned bucket as it was at this Unix time. `quloud recover --as-of` sets it."),
        .text(
            store, "replaces", \.store.replaces,
            "The store that the node removes once this one has all of its data. `quloud stores replace` sets it."
        ) { $0.isEmpty || OwnStore.isName($0) ? nil : "is not the name of a store" },
    ]

    /// What the example file shows instead of the defaults.
    static let storeExample: [String: ConfigurationValue] = [
        "name": .text("usb"), "place": .text("/mnt/usb"), "id": .text(String(repeating: "0123456789abcdef", count: 4)),
    ]

    package static let store = "store"
}
