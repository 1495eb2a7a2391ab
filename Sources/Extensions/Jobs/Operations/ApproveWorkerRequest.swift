import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices
import QuloudSharing

/// `quloud worker approve`: records a worker's TPM, boot state and runtime, also in the policies that name it.
package struct ApproveWorkerRequest: Operation {
    package static let name = "approve-worker"
    package static let fabricNeed = FabricNeed.always

    /// A member's name, or a node id.
    package var worker: String
    /// nil for those of the last approval, or else the usual ones.
    package var pcrs: [Int]?
    package var acceptsUnverified = false
    /// The boot states that were approved before stay approved.
    package var keepsStates = false
    /// What `quloud worker enrol` showed; nil to compare them afterwards.
    package var words: [String]?

    package init(_ worker: String) { self.worker = worker }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<WorkerReport> {
        await node.askForFriends()
        let id = try node.peer(called: worker, hint: "use a name from `quloud friends`, or a full node id")
        return try await JobOutcome {
            try await JobExtension.changing(in: node) { try await approve(id, $0, $1, node) }
        }
    }

    private func approve(_ id: NodeID, _ owner: OwnerService, _ book: WorkerBook, _ node: NodeServices) async throws
        -> WorkerReport
    {
        let (equipment, earlier) = (try JobExtension.equipment(of: node), book.approved(id))
        var rule = ApprovalRule()
        rule.selection = try pcrs.map { try PCRSelection($0) } ?? earlier?.states.last?.selection ?? .usual
        (rule.authorities, rule.acceptsUnverified) = (try await equipment.authorities(), acceptsUnverified)
        let approval = WorkerApproval(
            line: FabricLine(owner.context, as: node.host), rule: rule, credentials: equipment.credentials)
        var (approved, registers) = try await approval.run(id, called: node.friends.name(of: id) ?? id.short)
        try check(approved, after: earlier)
        if keepsStates, let earlier {
            let states = earlier.states.filter { !approved.states.contains($0) } + approved.states
            guard states.count <= ApprovedWorker.statesMax else {
                throw Failure(
                    .usage, "a worker can have at most \(ApprovedWorker.statesMax) approved boot states",
                    hint: "leave out --keep")
            }
            approved.states = states
        }

        try await owner.propose([WorkerEntry.approved(approved).fact(of: id)])
        var report = WorkerReport(approved, vaults: book.vaults(of: id))
        report.show(registers)
        for vault in report.vaults {
            guard var policy = book.policies[vault] else { continue }
            policy.workers = policy.workers.map { $0.node == id ? approved : $0 }
            let round = try await TrustService(owner).setJobPolicy(policy.encoded, of: vault, shutsOut: false)
            report.trusts += round.map { [TrustReport(vault, $0, node)] } ?? []
        }
        try await owner.writeCustody()
        return report
    }

    /// A new approval takes effect at once in every policy, so it must not be for another machine.
    private func check(_ approved: ApprovedWorker, after earlier: ApprovedWorker?) throws {
        let found = WorkerReport(approved, vaults: []).words
        if let words, words != found {
            throw Failure(
                .failed, "\(approved.name) was not approved, because its words are \"\(found.joined(separator: " "))\"",
                hint: "check your typing; if `quloud worker enrol` there shows other words, this is another machine")
        }
        guard let earlier, words == nil, WorkerReport(earlier, vaults: []).words != found else { return }
        throw Failure(
            .failed, "\(approved.name) has another TPM or contact card than when it was approved",
            hint: "if that is intended, add --words with the six words that `quloud worker enrol` shows there")
    }
}
