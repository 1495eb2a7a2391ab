import QuloudCore
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct StoreConfigurationTests {
    private static let disk =
        "[[store]]\nname = 'usb'\nplace = '/mnt/usb'\nid = '\(String(repeating: "ab", count: 32))'\n"
    private static let bucket = disk.replacing("/mnt/usb", with: "s3://a/b")
    private let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)

    private func read(_ text: String) throws -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "node.toml", directory: "/etc/quloud", bytes: Array(text.utf8)), paths: paths)
    }

    private static let faults: [(String, String)] = [
        ("[[store]]\nname = 'usb'\nplace = '/mnt/usb'", "has no id"), (disk + disk, "another store has this id"),
        (disk.replacing("/mnt", with: "mnt"), "neither an absolute path"), (disk + "counts = true", "only a bucket"),
        (disk + "lock_for = '30d'", "only for a bucket"), (bucket, "needs an endpoint"),
        (bucket + "lock_for = '1h'", "at least 1d"), (bucket + "as_of = 5", "needs read_only"),
        (disk.replacing("'usb'", with: "'../x'"), "is not a name"),
        ("[owner]\nenabled = false\n" + disk, "requires [owner]"),
    ]

    @Test(arguments: ["/mnt/usb", "rclone:box:usb", "s3://a/c"])
    func aStoreThatMovesKeepsOnlyWhatFitsItsNewKind(place: String) throws {
        var store = Configuration.Store()
        (store.place, store.endpoint, store.credentialsFile) = ("s3://a/b", "https://s3.example", "/key")
        (store.lockFor, store.counts, store.isOffSite) = (.seconds(86_400), true, true)
        var expected = store.site.kind == StoreSite(place).kind ? store : Configuration.Store()
        (expected.place, expected.counts, expected.isOffSite) = (place, !StoreSite(place).isDisk, true)
        try store.move(to: place)
        #expect(store == expected)
    }

    @Test func aDiskComesBackFromAServer() throws {
        var store = Configuration.Store()
        (store.place, store.credentialsFile) = ("rclone:box:usb/quloud-store", "/rclone.conf")
        try store.move(to: "/mnt/usb")
        #expect(store.complaints.isEmpty)
    }

    @Test(arguments: faults)
    func mistakesAreNamed(text: String, complaint: String) {
        let error = #expect(throws: ConfigurationError.self) { try read(text) }
        #expect(error?.problems.contains { $0.message.contains(complaint) } == true)
    }

    private static let endpoints: [(String, Bool)] = [
        ("https://s3.example", true), ("192.0.2.7:9000", true), ("http://192.168.1.5:3900", false),
        ("172.20.0.1", false), ("172.32.0.1", true), ("nas", false), ("garage.lan", false),
        ("http://[fd00::1]:3900", false),
    ]

    @Test(arguments: endpoints)
    func aBucketOnTheLocalNetworkIsNotOffSite(endpoint: String, isFarAway: Bool) {
        var store = Configuration.Store()
        store.endpoint = endpoint
        #expect(store.isFarAway == isFarAway)
    }

    @Test func aRecoveryBringsBackOwnStoresAndNoDiskThatIsOnlyRead() throws {
        let parcel = Self.disk.replacing("usb", with: "parcel").replacing("ab", with: "cd") + "read_only = true\n"
        let configuration = try read(Self.disk + "away_max = '5w'\n" + parcel)
        let saved = try PortableSettings(stored: PortableSettings(configuration).stored, paths: paths)
        #expect(saved.stores == [configuration.stores[0]] && configuration.needsNoBroker)
        #expect(try !read("[broker]\nlisten = '127.0.0.1:4222'\n" + Self.disk).needsNoBroker)
    }
}
