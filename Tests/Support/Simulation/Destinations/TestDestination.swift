import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit

/// A peer with the real holder service, or the place of an own store.
final class TestDestination: Sendable {
    let route: DestinationCase.Route
    let name: String
    let keys: NodeKeys
    let faults: MediumFaults
    let blobs: InMemoryBlobStore
    let index = InMemoryChunkIndex()
    let witnessed = InMemoryWitnessStore()
    /// Nil for a peer.
    let store: (own: OwnStore, place: InMemoryStorePlace)?
    let machine: LinkMachine?
    let network: DestinationNetwork
    private let process = Latest<(work: Task<Void, Never>, attachment: DestinationNetwork.Attachment)?>(nil)

    var id: NodeID { keys.id }
    var attachment: DestinationNetwork.Attachment? { process.value?.attachment }

    init(_ route: DestinationCase.Route, named wanted: String, in network: DestinationNetwork) throws {
        let secret = SecretBytes(copying: network.stage.freshEntropy().bytes(NodeKeys.secretCount))
        let key = try StoreKeyFile(.init(secret: secret, name: wanted), for: GreenMachine.keys(1))
        let keys = try NodeKeys(secret: secret)
        (self.route, self.keys, self.network) = (route, keys, network)
        name = route == .stranger ? Strangers.namePrefix + keys.id.short : wanted
        faults = MediumFaults(network.stage.clock)
        machine = route == .linkedMember ? network.machine(wanted, keys: keys, as: .holder) : nil
        guard route.isStore else {
            (store, blobs) = (nil, InMemoryBlobStore())
            return
        }
        let place = InMemoryStorePlace(route == .bucket ? .bucket : route == .remote ? .remote : .disk)
        place.change { ($0.id, $0.files) = (keys.id, [StoreKeyFile.name: key.bytes]) }
        // A message that has only the place does not name the store.
        let site = StoreSite((route == .bucket ? "s3://" : route == .remote ? "rclone:box:" : "/mnt/") + keys.id.short)
        (store, blobs) = ((OwnStore(wanted, id: keys.id, at: site), place), place.blobs)
    }

    /// Starts a peer's process, in the place of the one before.
    func start(as profile: NodeProfile = .own) {
        guard !route.isStore else { return }
        stop()
        process.set(network.startHolder(self, as: profile, on: profile == .own ? machine : nil))
    }

    func stop() {
        process.value?.attachment.end()
        process.value?.work.cancel()
        process.set(nil)
    }

    /// Flips a bit in its largest replica, which belongs to a file.
    func damageReplica() async throws {
        var largest: (key: HoldingKey, size: Int)?
        for key in try await blobs.names(after: nil, limit: .max) {
            let size = try await blobs.read(key)?.count ?? 0
            if size > largest?.size ?? 0 { largest = (key, size) }
        }
        guard let largest else { throw Failure(.failed, "\(name) has no replica") }
        blobs.tamper(with: largest.key) { $0[$0.count / 2] ^= 1 }
    }
}
