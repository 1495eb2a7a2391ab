import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices
import QuloudSystem

/// The options that describe a disk or a bucket, for all commands that name one.
struct StoreOptions: Sendable, Equatable {
    /// By the key of `[[store]]`.
    private var values: [String: String] = [:]
    private var credentials: RawText?

    static let bucket = [
        Option("endpoint", value: "URL"), Option("region", value: "NAME"),
        Option("credentials", value: "FILE", isRaw: true),
    ]
    static let source = bucket + [Option("as-of", value: "TIME")]
    static let own = [
        Option("off-site"), Option("on-site"), Option("away-max", value: "DURATION"), Option("counts"),
        Option("no-counts"), Option("lock-for", value: "DURATION"), Option("sample-percent", value: "N"),
        Option("read-only"),
    ]

    static let bucketHelp = """
          --endpoint URL      the S3 service, such as https://s3.eu-central-003.backblazeb2.com
          --region NAME       the bucket's region (default: us-east-1)
          --credentials FILE  the access key: an AWS profile, or the CSV or JSON from your provider
        """
    static let sourceHelp =
        bucketHelp + "\n  --as-of TIME        read a versioned bucket as it was at TIME, before an intruder damaged it"

    init() {}

    init(_ arguments: Arguments, isOwn: Bool) throws(UsageError) {
        credentials = arguments.values("credentials").first
        for option in ["endpoint", "region"] { values[option] = arguments.value(option) }
        guard isOwn else {
            guard let moment = try arguments.moment("as-of") else { return }
            values["as_of"] = String((moment.upperBound.milliseconds - 1) / 1000)
            values["read_only"] = "true"
            return
        }
        try arguments.refuseBoth("off-site", "on-site")
        try arguments.refuseBoth("counts", "no-counts")
        for option in ["away-max", "lock-for"] { try arguments.requireUnambiguous(option) }
        for option in ["away-max", "lock-for", "sample-percent"] {
            values[option.replacing("-", with: "_")] = arguments.value(option)
        }
        if arguments.flag("off-site") || arguments.flag("on-site") {
            values["off_site"] = "\(arguments.flag("off-site"))"
        }
        if arguments.flag("counts") || arguments.flag("no-counts") { values["counts"] = "\(arguments.flag("counts"))" }
        if arguments.flag("read-only") { values["read_only"] = "true" }
    }

    var isEmpty: Bool { values.isEmpty && credentials == nil }

    /// Whether the text names a disk or a bucket, and not a machine.
    static func isPlace(_ text: String) -> Bool {
        if text.contains("/") || [".", "..", "~"].contains(text) { return true }
        return ["quloud-store", "quloud/node.key"].contains { FileAccess.exists("\(text)/\($0)") }
    }

    /// - Parameter known: what the options leave alone stays as it is there.
    func choice(at place: String?, from known: Configuration.Store?, _ session: Session) throws -> StoreChoice {
        var store = known ?? Configuration.Store()
        if let place { try store.set("place", to: Self.normalised(place, session)) }
        for (key, value) in values.sorted(by: { $0.key < $1.key }) { try store.set(key, to: value) }
        if known == nil, values["off_site"] == nil { store.isOffSite = store.isFarAway }
        guard let credentials else { return StoreChoice(store) }
        store.credentialsFile = session.absolute(credentials).text
        return StoreChoice(store, credentials: Array(try session.text(in: credentials).utf8))
    }

    /// The same for one that is read. Options for buckets pass a disk by.
    func source(at place: String, _ session: Session) throws -> StoreChoice {
        let options = StoreSite(place).isBucket ? self : StoreOptions()
        return try options.choice(at: place, from: nil, session)
    }

    private static func normalised(_ place: String, _ session: Session) -> String {
        guard place.firstRange(of: "://") == nil else { return place }
        let path = String(decoding: session.absolute(RawText(place)).bytes, as: UTF8.self)
        // The store's own folder stands for the one around it.
        let ending = "/quloud-store"
        return path.hasSuffix(ending) && path != ending ? String(path.dropLast(ending.count)) : path
    }
}
