import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudSQLite
import QuloudTestKit

/// A witness that signs ever longer states of a log: whatever it signed, it knows after a crash, under the same key.
struct WitnessSubject: CrashSubject {
    static let name = "witness"
    private let owner: Ed25519.KeyPair
    private let node: NodeKeys
    private let time = ManualTime()

    init() throws {
        owner = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 1, count: 32)))
        node = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: 2, count: 32)))
    }

    func open(_ folder: String) async throws -> SQLiteChunkIndex {
        try await SQLiteChunkIndex.open(at: "\(folder)/index")
    }

    func script() -> [CrashAction<SQLiteChunkIndex>] { [3, 4, 4, 9, 20, 21].map(sign) }

    private func tree(_ size: UInt64) -> MerkleTree {
        MerkleTree((0..<size).map { MerkleHash.leaf(Array("\($0)".utf8)) })
    }

    private func note(_ size: UInt64) -> [UInt8] {
        Checkpoint(of: HeadKey(owner.publicKey), size: size, root: tree(size).root).signed(by: owner).encoded
    }

    /// The same for every run of the script.
    private static let drawn = SeededEntropy(seed: 5).bytes32()

    private func sign(_ size: UInt64) -> CrashAction<SQLiteChunkIndex> {
        let change = CrashChange(["seen": [note(size)], "name": [Self.drawn.bytes]])
        return CrashAction(change) { index, _ in
            let seen = try await index.witnessed(HeadKey(owner.publicKey)).map { try SignedNote(parsing: $0.latest) }
            let from = try seen.map { try Checkpoint(text: $0.text).size } ?? 0
            let request = WitnessRequest(
                context: .fresh(
                    for: node.id, returnAddress: ReturnAddress("inbox"), time: time, entropy: SeededEntropy(seed: size)),
                owner: HeadKey(owner.publicKey), note: note(size), from: from,
                proof: tree(size).consistencyProof(from: from) ?? []
            )
            .signed(by: owner)
            let question = Question(
                kind: .witness, request: request, returnAddress: ReturnAddress("inbox"),
                sender: .numbered(1))
            guard let bytes = await AnswerQuestions(context(index)).answer(question),
                let answer = try? WitnessResponse.verified(
                    bytes, from: node.id, request: SHA256.hash(request)),
                let latest = try? SignedNote(parsing: answer.latest), try Checkpoint(text: latest.text).size == size
            else { throw Broken("size \(size) was not signed") }
        }
    }

    private func context(_ index: SQLiteChunkIndex) -> HolderContext {
        HolderContext(
            keys: node, index: index, heads: index, blobs: InMemoryBlobStore(),
            fabric: SimulatedFabric(time: time).holder(),
            time: time, entropy: SeededEntropy(seed: 5), settings: HolderSettings(), isOwn: { _ in false },
            witnessing: index, note: { _ in })
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let index = try await open(folder)
        try await index.checkIntegrity()
        var found: CrashLedger.Values = [:]
        found["seen"] = try await index.witnessed(HeadKey(owner.publicKey))?.latest
        // Drawn anew where there was none: then nothing was signed.
        let name = try await index.witnessName(drawing: Bytes32())
        if !name.isZero { found["name"] = name.bytes }
        return found
    }
}
