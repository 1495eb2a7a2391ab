import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudTestKit

/// A household's own disk and bucket.
final class QuietStores {
    let disk = InMemoryStorePlace(isBucket: false)
    private var stores: [(own: OwnStore, place: InMemoryStorePlace, index: InMemoryChunkIndex)] = []
    private var keeper: StoreKeeper?

    init(on stage: GreenStage) throws {
        for (name, place) in [("usb", disk), ("cloud", InMemoryStorePlace(isBucket: true))] {
            let secret = SecretBytes(copying: stage.freshEntropy().bytes(NodeKeys.secretCount))
            let key = try StoreKeyFile(.init(secret: secret, name: name), for: GreenMachine.keys(1))
            var own = OwnStore(
                name, id: try NodeKeys(secret: secret).id, at: StoreSite((place.isBucket ? "s3://" : "/") + name))
            own.isOffSite = place.isBucket
            place.change { ($0.id, $0.files) = (own.id, [StoreKeyFile.name: key.bytes]) }
            stores.append((own, place, InMemoryChunkIndex()))
        }
    }

    func attach(to machine: GreenMachine) async throws {
        let places = Dictionary(uniqueKeysWithValues: stores.map { ($0.own.site.place, $0.place) })
        let indexes = Dictionary(uniqueKeysWithValues: stores.map { ($0.own.id, $0.index) })
        let ports = StorePorts { site in
            (places[site.place] ?? InMemoryStorePlace()).medium()
        } openIndex: { id in
            let index = indexes[id] ?? InMemoryChunkIndex()
            return StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
        } keepIndexes: { _ in
        } sharesDisk: { _ in
            false
        }
        keeper = StoreKeeper(machine.service.context, ports: ports, isDaemon: true, mayWrite: true) { _ in }
        try await keeper?.configure(stores.map(\.own))
    }

    func close() async { await keeper?.close() }
}
