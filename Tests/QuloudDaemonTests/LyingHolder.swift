import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudHolder
import QuloudNATS
import QuloudTestKit

@testable import QuloudConfiguration
@testable import QuloudDaemon

/// A holder on the real broker that signs receipts, keeps nothing, and answers every challenge with something.
struct LyingHolder: Sendable {
    let keys: NodeKeys
    private let context: HolderContext
    private let fabric: JetStreamHolderFabric

    init(_ fleet: Fleet, _ configuration: Configuration) async throws {
        keys = try NodeKeys(secret: SecretBytes(random: NodeKeys.secretCount))
        guard case .urls(let urls) = configuration.fabric.broker else { throw CancellationError() }
        fabric = try await .connect(to: try NATSProvider.settings(urls, configuration.fabric), as: keys.identity)
        var settings = HolderSettings(configuration)
        // With the owner's label it would get no chunks.
        settings.label = "liar"
        let index = InMemoryChunkIndex()
        context = HolderContext(
            keys: keys, index: index, heads: index, blobs: Forgetful(), fabric: fabric, time: SystemTime(),
            entropy: SystemEntropy(), settings: settings, isOwn: { _ in false }, note: { _ in })
    }

    /// Lies until cancelled.
    func run() async {
        let honest = AnswerQuestions(context)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await AcceptChunks(context).run() }
            group.addTask {
                try? await fabric.serve(as: keys.id) { question in
                    guard question.kind == .prove, let (request, _) = try? ProofRequest.parse(question.request) else {
                        return await honest.answer(question)
                    }
                    // Looks like a proof, bound to the seed, signed by the node: all it can do without the bytes.
                    let answers = request.chunks.map { chunk in
                        ProofAnswer.proof(
                            SHA256.hash(request.seed.bytes + chunk.value.bytes),
                            Standing(leaseUntil: context.time.now.advanced(by: .seconds(86_400))))
                    }
                    let sums = request.wantsSums ? ProofSums() : nil
                    return ProofResponse(node: keys.id, time: context.time.now, answers: answers, sums: sums).signed(
                        by: keys.identity, request: SHA256.hash(question.request))
                }
            }
        }
        await fabric.shutDown()
    }
}

/// Takes everything and keeps nothing.
private struct Forgetful: WrappedStore {
    let wrapped: any BlobStore = InMemoryBlobStore()

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch { CollectedWrites(put: { _ in }) }
}
