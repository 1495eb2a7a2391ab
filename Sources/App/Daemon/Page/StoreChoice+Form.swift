import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudServices

extension StoreChoice {
    /// From a form of the web UI.
    init(_ wanted: SetupRequest.Store, named name: String? = nil, among known: [Configuration.Store] = []) throws {
        let name = name ?? wanted.name
        // A disk that has moved keeps its settings.
        let isDisk = StoreSite(wanted.place.stripped).isDisk
        var store = known.first { isDisk && $0.name == name && $0.site.isDisk } ?? Configuration.Store()
        try store.set("place", to: wanted.place.stripped)
        // Its settings would choose what a program on this machine does.
        guard store.site.kind != .remote else {
            throw Failure(
                .usage, "a remote cannot be set up in the browser",
                hint:
                    "run `sudo quloud stores add NAME \(Wording.argument(store.place))`, or `sudo quloud recover` with --from"
            )
        }
        try store.set("name", to: name ?? (store.site.isBucket ? "cloud" : "disk"))
        guard store.site.isBucket else {
            self.init(store)
            return
        }
        try store.set("endpoint", to: wanted.endpoint?.stripped ?? "")
        if let region = wanted.region?.stripped, !region.isEmpty { try store.set("region", to: region) }
        (store.credentialsFile, store.isOffSite) = ("the form", store.isFarAway)
        let fields = [("aws_access_key_id", wanted.accessKey), ("aws_secret_access_key", wanted.secretKey)]
        let lines = fields.map { "\($0.0) = \(($0.1 ?? "").stripped.replacing("\n", with: " "))\n" }
        self.init(store, credentials: Array(lines.joined().utf8))
    }

    /// Makes the folder of a new store on a disk that root owns.
    func makeFolder(with helper: any RestoreHelper) async throws {
        guard store.site.isDisk, try await look().id == nil else { return }
        try await StoreCheck.requireMounted(store.place)
        try await helper.claim(DiskMedium.folderName, on: store.place, store: store.name)
    }
}
