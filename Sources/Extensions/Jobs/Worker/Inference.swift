import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudSearch
import QuloudSharing

/// Answers a question from a vault's files as a policy says. A worker and a rerun do exactly the same.
struct Inference: Sendable {
    struct Result: Sendable {
        let passages: [Passage]
        let answer: String
        let model: Bytes32
        let skippedFiles: Int
        /// HTML or mail was searched as it is written.
        let hasUndecodedFiles: Bool
        let modelTime: Duration

        func commitment(salt: Bytes32) -> Bytes32 {
            let digests = passages.map { SHA256.hash($0.path.encoded + $0.text.encoded).hex }
            return Opening(digests.joined(separator: "\n"), salt: salt).commitment(.passages)
        }
    }

    let files: any VaultFiles
    let policy: JobPolicy
    let sandbox: any Sandbox
    let time: any TimeSource
    var edition = SearchEdition.current

    /// The index is in memory.
    static let textMax = 256 << 20
    /// The model is not run without a passage: it would make something up.
    static let noMatch = "No passage in the vault matches the words of the question."

    /// - Parameter cacheFailed: nil if the model is not to be cached.
    func run(_ question: String, cacheFailed: ((any Error) -> Void)?) async throws -> Result {
        do {
            let model = try await model(cacheFailed: cacheFailed)
            let (found, skipped, undecoded) = try await select(for: question)
            let start = time.uptime
            let fitted = found.isEmpty ? nil : try await answer(question, from: found, by: model)
            return Result(
                passages: fitted?.passages ?? [], answer: fitted?.text ?? Self.noMatch, model: model.digest,
                skippedFiles: skipped, hasUndecodedFiles: undecoded > 0,
                modelTime: time.uptime - start)
        } catch let error as ChunkUnavailable where error.metDamage {
            throw JobError(.datasetMismatch, error.failure.message)
        }
    }

    private func answer(_ question: String, from passages: [Passage], by model: any PinnedModel) async throws
        -> FittedAnswer
    {
        let fitted = try await FittedAnswer.obtain(question, from: passages) { given in
            do {
                return try await model.answer(Prompt.text(question, given), policy.parameters)
            } catch let full as ContextFull {
                guard edition.acceptsFullContext, let partial = full.partialAnswer else { throw full }
                return partial
            }
        }
        guard let fitted else {
            throw JobError(.limitExceeded, "the question and its answer do not fit into the model's context")
        }
        return fitted
    }

    private func select(for question: String) async throws -> ([Passage], skipped: Int, undecoded: Int) {
        let converters = edition.converters.intersection(sandbox.documents?.converters ?? [])
        return try await sandbox.openIndex().closing { index in
            var room = Self.textMax
            func keep(_ size: Int) throws {
                room -= size
                guard room >= 0 else {
                    throw JobError(.limitExceeded, "the vault has more than \(Wording.bytes(Self.textMax)) of text")
                }
            }
            var fetched: Indexer.Fetched
            repeat {
                fetched = try await Indexer(index).fetch(files, for: converters, willKeep: keep)
                if let documents = sandbox.documents {
                    try await Indexer(index).convert(with: documents, willKeep: keep)
                }
            } while !fetched.isComplete
            let found = try await index.search(question, limit: policy.parameters.passages)
            // The model is a file of the vault, too.
            let skipped = max(fetched.skippedCount + (try await index.skipped().count) - 1, 0)
            return (edition.fitting(found, question, policy.parameters), skipped, fetched.undecoded)
        }
    }

    private func model(cacheFailed: ((any Error) -> Void)?) async throws -> any PinnedModel {
        if let cached = try await sandbox.cachedModel(policy.model) { return cached }
        var (model, other): ((any PinnedModel)?, Bytes32?) = (nil, nil)
        try await files.each { file in
            guard file.size == policy.modelSize else { return true }
            let loaded = try await sandbox.load(file)
            if loaded.digest == policy.model { model = loaded } else { other = loaded.digest }
            return model == nil
        }
        guard let model else {
            throw JobError(
                .modelMismatch, "the vault's newest snapshots do not have the model that the policy names",
                expected: policy.model.hex, found: other?.hex)
        }
        if let cacheFailed {
            do { try await model.cache() } catch { cacheFailed(error) }
        }
        return model
    }
}
