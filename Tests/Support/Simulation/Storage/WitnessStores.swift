import QuloudCore
import QuloudCrypto
import QuloudTestKit

/// What a witness saw, as one opening of its disk shows it.
struct MountedWitness: WitnessStore {
    let mount: Mount
    let inner: InMemoryWitnessStore

    func witnessName(drawing drawn: Bytes32) async throws(ChunkIndexError) -> Bytes32 {
        let inner = inner
        try await mount.changeIndex { _ = try? await inner.witnessName(drawing: drawn) }
        return try await inner.witnessName(drawing: drawn)
    }
    func witnessed(_ owner: HeadKey) async throws(ChunkIndexError) -> WitnessedLog? {
        try await mount.lookAtIndex()
        return try await inner.witnessed(owner)
    }
    func keep(
        _ log: WitnessedLog, of owner: HeadKey, for member: [UInt8], replacing old: WitnessedLog?
    ) async throws(ChunkIndexError) -> Bool {
        try await mount.lookAtIndex()
        guard try await inner.witnessed(owner) == old else { return false }
        let inner = inner
        try await mount.changeIndex { _ = try? await inner.keep(log, of: owner, for: member, replacing: old) }
        return try await inner.witnessed(owner) == log
    }
}

/// What is read is what is signed.
struct ObservedWitness: WitnessStore {
    let inner: any WitnessStore
    let onlooker: Onlooker

    func witnessName(drawing drawn: Bytes32) async throws(ChunkIndexError) -> Bytes32 {
        try await inner.witnessName(drawing: drawn)
    }
    func witnessed(_ owner: HeadKey) async throws(ChunkIndexError) -> WitnessedLog? {
        let log = try await inner.witnessed(owner)
        if let log, onlooker.isAlive() {
            let name = try await inner.witnessName(drawing: RandomSource.bytes32())
            onlooker.oracle.witnesses(log.latest, of: owner, as: name, at: onlooker.node)
        }
        return log
    }
    func keep(
        _ log: WitnessedLog, of owner: HeadKey, for member: [UInt8], replacing old: WitnessedLog?
    ) async throws(ChunkIndexError) -> Bool {
        try await inner.keep(log, of: owner, for: member, replacing: old)
    }
}
