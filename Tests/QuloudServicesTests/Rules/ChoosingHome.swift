import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudServices

/// A home with two members and the disks `usb` and `attic`. The set "films" goes to `usb`, and "docs" everywhere.
final class ChoosingHome {
    let home: Home
    private(set) var stores: [OwnStore] = []
    let places = ["usb": InMemoryStorePlace(), "attic": InMemoryStorePlace()]
    private var keeper: StoreKeeper?

    var owner: OwnerService { get async throws { try await home.node().owner() } }

    static func with(holders: Int = 2, _ body: (ChoosingHome, Home) async throws -> Void) async throws {
        try await Home.with(holders: holders) { home in
            let choosing = try await ChoosingHome(home)
            do { try await body(choosing, home) } catch {
                await choosing.keeper?.close()
                throw error
            }
            await choosing.keeper?.close()
        }
    }

    private init(_ home: Home) async throws {
        self.home = home
        home.settings.chunkSizes = ChunkSizes(least: 8192, average: 16_384, most: 32_768, bundled: 1024)
        (home.settings.namesSources, home.settings.guardFor, home.settings.cutFrom) = (true, .zero, 2048)
        let keys = try await home.node().owner().context.keys
        for (number, name) in ["usb", "attic"].enumerated() {
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount, seed: UInt64(50 + number)))
            let id = try NodeKeys(secret: secret).id
            let key = try StoreKeyFile(.init(secret: secret, name: name), for: keys)
            places[name]?.change { ($0.id, $0.files) = (id, [StoreKeyFile.name: key.bytes]) }
            stores.append(OwnStore(name, id: id, at: StoreSite("/\(name)")))
        }
        for (seed, path) in ["/films/long", "/docs/book"].enumerated() {
            home.tree.write(path, testBytes(100_000, seed: UInt64(seed + 1)))
        }
        for (seed, path) in ["/films/notes", "/films/poster", "/docs/letter"].enumerated() {
            home.tree.write(path, testBytes(500, seed: UInt64(seed + 10)))
        }
        // Files that have just changed are not cached.
        home.time.pass(.seconds(60))
        home.sets = [BackupSet(name: "films", paths: ["/films"]), BackupSet(name: "docs", paths: ["/docs"])]
        home.sets[0].reach = reach("usb")
        try await restart()
    }

    func id(_ name: String) -> NodeID { stores.first { $0.name == name }?.id ?? NodeID(Bytes32()) }

    func reach(_ names: String...) -> Reach {
        .only(stores: Set(stores.filter { names.contains($0.name) }.map(\.id)), members: names.contains("@members"))
    }

    /// - Parameters:
    ///   - isDaemon: as the service, which does not wait for slow stores if it has another destination.
    ///   - opening: runs while each store is being opened.
    func restart(isDaemon: Bool = false, opening: @escaping @Sendable () async throws -> Void = {}) async throws {
        await keeper?.close()
        home.restart()
        let ports = StorePorts { [places] site in
            (places[String(site.place.dropFirst())] ?? InMemoryStorePlace()).medium()
        } openIndex: { _ in
            try await opening()
            return StoreIndex(InMemoryChunkIndex(), .new, complete: {}, close: { _ in })
        } keepIndexes: { _ in
        } sharesDisk: { _ in
            false
        }
        keeper = StoreKeeper(try await owner.context, ports: ports, isDaemon: isDaemon, mayWrite: true) { _ in }
        try await keeper?.configure(stores)
        await (try owner).context.stores.lookAgain.value()
    }

    /// As a reload does.
    func edit(_ name: String, _ change: (inout BackupSet) -> Void) async throws {
        change(&home.sets[try #require(home.sets.firstIndex { $0.name == name })])
        try await owner.sets.all = home.sets
    }

    func plug(_ name: String, _ isPlugged: Bool) async throws {
        places[name]?.setPlugged(isPlugged)
        await (try owner).context.stores.lookAgain.value()
    }

    /// The chunks with bytes of the files below a path.
    func chunks(below path: String) async throws -> [ChunkID] {
        var found: [ChunkID] = []
        let all =
            try await home.catalog.chunks(numberedAfter: 0, limit: .max)
            + home.catalog.unfinishedChunks(numberedAfter: 0, limit: .max)
        for chunk in all
        where try await home.catalog.source(of: chunk.id).contains(where: { $0.path.starts(with: path.utf8) }) {
            found.append(chunk.id)
        }
        try #require(!found.isEmpty)
        return found
    }

    /// How many copies of them the members really have, whatever the catalog says.
    func atMembers(_ chunks: [ChunkID]) async throws -> Int {
        let pieces = try await home.catalog.pieces(of: chunks).values.joined().map(\.id)
        var count = 0
        for holder in home.holders {
            count += try await holder.index.holdings(of: chunks + pieces).values.joined().count { $0.state == .stored }
        }
        return count
    }

    func copies(of chunks: [ChunkID], at store: String) async throws -> Int {
        try await home.catalog.replicas(of: chunks).values.joined().count { $0.node == id(store) && $0.state.counts }
    }

    func item(_ set: String) async throws -> Recoverability.Item {
        try #require(try await home.perform(StatusRequest()).owner?.recoverability?.item(ofSet: set))
    }

    /// Everything that may add replicas.
    func upkeep() async throws {
        try await home.perform(FollowSetsRequest())
        try await home.perform(AuditRequest())
        try await home.perform(HealRequest())
    }
}
