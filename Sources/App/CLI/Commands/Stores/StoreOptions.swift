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
          --credentials FILE  the access key: an AWS profile, or the CSV or JSON from your provider;
                              for a remote, the rclone.conf that has it (default: your own)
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

    /// Whether the text names a store, and not a machine.
    static func isPlace(_ text: String) -> Bool {
        if text.contains("/") || StoreKind(place: text) == .remote && HostAndPort(text, defaultPort: 1) == nil {
            return true
        }
        if [".", "..", "~"].contains(text) { return true }
        return ["quloud-store", "quloud/node.key"].contains { FileAccess.exists("\(text)/\($0)") }
    }

    /// - Parameter known: what the options leave alone stays as it is there.
    func choice(at place: String?, from known: Configuration.Store?, _ session: Session) throws -> StoreChoice {
        var store = known ?? Configuration.Store()
        if let place { try store.move(to: Self.normalised(place, session)) }
        for (key, value) in values.sorted(by: { $0.key < $1.key }) { try store.set(key, to: value) }
        var choice = try withCredentials(store, from: known, session)
        if known == nil, values["off_site"] == nil { choice.store.isOffSite = choice.isFarAway }
        return choice
    }

    private func withCredentials(_ store: Configuration.Store, from known: Configuration.Store?, _ session: Session)
        throws -> StoreChoice
    {
        var store = store
        if store.site.kind == .remote {
            if credentials == nil, let known, StoreChoice.hasSettings(for: store, from: known) {
                return StoreChoice(store)
            }
            let files = credentials.map { [session.absolute($0).text] } ?? Self.rcloneFiles(session)
            return try StoreChoice(remote: store, configuredIn: files) { session.absolute(RawText($0)).text }
        }
        guard let credentials else { return StoreChoice(store) }
        store.credentialsFile = session.absolute(credentials).text
        return StoreChoice(store, credentials: Array(try session.text(in: credentials).utf8))
    }

    /// Where rclone looks, first for the user who has called sudo.
    private static func rcloneFiles(_ session: Session) -> [String] {
        let variables = session.environment
        if let named = variables["RCLONE_CONFIG"], !named.isEmpty { return [session.absolute(RawText(named)).text] }
        let homes = [session.absolute(RawText("~")).text, session.paths.home]
        let folders = [variables["XDG_CONFIG_HOME"]].compactMap(\.self) + homes.map { $0 + "/.config" }
        return folders.map { $0 + "/rclone/rclone.conf" }.reduce([]) { $0.contains($1) ? $0 : $0 + [$1] }
    }

    /// Throws unless each option is for one of the stores that are to be read.
    func require(among places: [String], _ arguments: Arguments) throws(UsageError) {
        let kinds = places.map(StoreKind.init(place:))
        guard !isEmpty, !kinds.contains(.bucket), !values.isEmpty || !kinds.contains(.remote) else { return }
        throw UsageError("these options are for --from s3://BUCKET/PREFIX", hint: arguments.helpHint)
    }

    /// The same as `choice` for one that is read. Each kind takes the options that are for it.
    /// - Parameter places: all that are read. Beside a bucket, the credentials are not a remote's.
    func source(at place: String, among places: [String] = [], _ session: Session) throws -> StoreChoice {
        var options = StoreSite(place).isBucket ? self : StoreOptions()
        if StoreKind(place: place) == .remote, !places.contains(where: { StoreSite($0).isBucket }) {
            options.credentials = credentials
        }
        return try options.choice(at: place, from: nil, session)
    }

    private static func normalised(_ place: String, _ session: Session) -> String {
        guard place.firstRange(of: "://") == nil, StoreSite(place).isDisk else { return place }
        let path = String(decoding: session.absolute(RawText(place)).bytes, as: UTF8.self)
        // The store's own folder stands for the one around it.
        let ending = "/quloud-store"
        return path.hasSuffix(ending) && path != ending ? String(path.dropLast(ending.count)) : path
    }
}
