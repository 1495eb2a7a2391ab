import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudSearch
import QuloudServices
import QuloudSharing

/// `quloud job allow`: replaces the job policy of a vault.
package struct AllowJobsRequest: Operation {
    package static let name = "allow-jobs"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// The absolute path of a file in the vault; nil to keep the policy's model.
    package var model: RawText?
    /// nil to keep the policy's workers.
    package var workers: [String]?
    /// Where one is nil, the policy's value stays.
    package var answerTokens: Int?
    package var contextTokens: Int?
    package var passages: Int?
    package var seconds: Int?
    package var memoryBytes: Int?

    package init(_ vault: String) { self.vault = vault }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<JobPolicyReport> {
        try await JobOutcome { try await JobExtension.changing(in: node) { try await allow($0, $1, node) } }
    }

    private func allow(_ owner: OwnerService, _ book: WorkerBook, _ node: NodeServices) async throws -> JobPolicyReport
    {
        let (trusts, earlier) = (try TrustService(owner), book.policies[vault])
        let record = try await trusts.requiredTrust(of: vault).record
        let chosen = try workers.map { try $0.map { try worker(called: $0, in: book, node) } } ?? earlier?.workers
        guard let chosen, model != nil || earlier != nil else {
            throw Failure(
                .usage, "vault \(vault) has no job policy yet", hint: "give both --model FILE and --worker NAME")
        }
        guard chosen.count <= JobPolicy.workersMax, Set(chosen.map(\.node)).count == chosen.count else {
            throw Failure(
                .usage, "a policy can have up to \(JobPolicy.workersMax) different workers",
                hint: "name each worker once")
        }
        let parameters = try parameters(after: earlier?.parameters ?? JobParameters())
        if earlier == nil { try await requireSupport(of: record, owner, node) }
        let (digest, size) =
            if let model { try await find(model, owner) } else {
                (earlier?.model ?? Bytes32(), earlier?.modelSize ?? 0)
            }

        let policy = JobPolicy(model: digest, of: size, parameters, chosen)
        let shutsOut = earlier?.workers.contains { old in !chosen.contains { $0.node == old.node } } ?? false
        let round = try await trusts.setJobPolicy(policy.encoded, of: vault, shutsOut: shutsOut)
        return JobPolicyReport(
            vault: vault, policy: policy.digest.hex, model: digest.hex, workers: chosen.map(\.name),
            parameters: parameters,
            hasNewKeys: shutsOut, trust: round.map { TrustReport(vault, $0, node) })
    }

    private func worker(called name: String, in book: WorkerBook, _ node: NodeServices) throws(JobError)
        -> ApprovedWorker
    {
        let found = (node.friends.node(called: name).map { [$0] } ?? book.nodes(called: name)).compactMap(book.approved)
        guard let worker = found.first, found.count == 1 else {
            throw JobError(
                .workerNotApproved, "\(name) is not the name of one approved worker; see `quloud worker list`")
        }
        return worker
    }

    private func parameters(after earlier: JobParameters) throws -> JobParameters {
        var next = earlier
        (next.answerTokens, next.contextTokens) = (
            answerTokens ?? next.answerTokens, contextTokens ?? next.contextTokens
        )
        (next.passages, next.seconds, next.memoryBytes) = (
            passages ?? next.passages, seconds ?? next.seconds, memoryBytes ?? next.memoryBytes
        )
        guard 2 * next.answerTokens <= next.contextTokens else {
            throw Failure(
                .usage, "the answer may take at most half of the context", hint: "raise --context, or lower --tokens")
        }
        return try JobParameters(encoded: next.encoded)
    }

    /// A trustee of an older release refuses a deed with a policy, and would so leave the vault's readers without new keys.
    private func requireSupport(of record: TrustRecord, _ owner: OwnerService, _ node: NodeServices) async throws {
        let step = JobStep.terms(vault: vault, owner: Bytes32(), asks: false)
        let answers = try await FabricLine(owner.context, as: node.host).ask(record.trustees, step)
        let silent = record.trustees.filter { answers[$0] == nil }.map { node.friends.name(of: $0) ?? $0.short }
        guard silent.isEmpty else {
            throw JobError(
                .trusteesAway,
                "nothing was changed, because these trustees are offline or run a release without jobs: "
                    + silent.joined(separator: ", "))
        }
    }

    /// Hashes the copy in the vault, which is what workers get.
    private func find(_ path: RawText, _ owner: OwnerService) async throws -> (Bytes32, Int) {
        let names = [SystemPath.normalised(path.bytes), await owner.tree.resolvePresent(path.bytes)].map {
            RawText(bytes: $0).text
        }
        var found: VaultFile?
        try await BrowsedVault(own: vault, of: owner.context, in: owner.browser)?.newest.each { file in
            if names.contains(file.path) { found = file }
            return found == nil
        }
        guard let file = found else {
            throw Failure(
                .notFound, "\(path) is not in the newest snapshots of vault \(vault)",
                hint: "run `quloud backup --vault \(Wording.argument(vault)) \(Wording.argument(path.text))` first")
        }
        guard try await file.read(0, 4) == Array("GGUF".utf8) else {
            throw Failure(
                .usage, "\(path) is not a model in the GGUF format", hint: "choose a .gguf file for llama.cpp")
        }
        var hasher = SHA256Hasher()
        for offset in stride(from: 0, to: file.size, by: 4 << 20) {
            hasher.update(try await file.read(offset, 4 << 20))
        }
        return (hasher.finalize(), Int(file.size))
    }
}

package struct JobPolicyReport: Codable, Sendable, Equatable {
    package var vault: String
    /// The SHA-256 of the policy, and of the model.
    package var policy: String
    package var model: String
    package var workers: [String]
    package var parameters: JobParameters
    /// A worker was removed, so the vault has new keys.
    package var hasNewKeys: Bool
    package var trust: TrustReport?
}
