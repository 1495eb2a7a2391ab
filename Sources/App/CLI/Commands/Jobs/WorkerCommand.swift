import QuloudCore
import QuloudJobs
import QuloudPresentation
import QuloudServices

/// `quloud worker`: the machines that run attested jobs.
enum WorkerCommand {
    static let definition = CommandDefinition(
        name: "worker", summary: "enrol, approve and revoke workers for attested jobs",
        options: [
            Option("unverified-tpm"), Option("pcrs", value: "LIST"), Option("keep"), Option("words", value: "WORDS"),
        ],
        help: """
            Usage: quloud worker enrol
                   quloud worker approve NAME [--words WORDS] [--pcrs LIST] [--keep] [--unverified-tpm]
                   quloud worker list
                   quloud worker revoke NAME

            A worker answers questions about a vault with a language model; see `quloud help job`. Trustees give
            it the vault's key only if its TPM attests a boot state that the owner has approved. Root on an
            approved worker can read the whole vault.

            On the worker, once [worker] runtime is set:
              enrol       create the attestation key in the TPM, and show six words to compare

            For a vault's owner:
              approve     check the TPM of the member NAME, and record its PCR values and the digest of its
                          runtime. Run it again after an update of firmware, kernel or runtime
              list        list the approved workers
              revoke      remove a worker from every policy, and give those vaults new keys

            Options:
              --words WORDS       approve: require the six words that `quloud worker enrol` showed
              --pcrs LIST         approve: the PCRs to record (default: as last time, or 0,2,4,7,8,9,11,12)
              --keep              approve: also keep the boot states approved earlier, up to four in all
              --unverified-tpm    approve: accept a TPM that no authority in [attestation] ca_files has
                                  certified. Every proof then says so

            Examples:
              quloud worker enrol
              quloud worker approve work
              quloud worker revoke work
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        if action != "approve" { try arguments.refuse(["unverified-tpm", "pcrs", "keep", "words"], with: action) }
        switch action {
        case "enrol", "enroll": return EnrolWorkerCommand()
        case "approve":
            var request = ApproveWorkerRequest(try arguments.next("NAME"))
            (request.acceptsUnverified, request.keepsStates) = (
                arguments.flag("unverified-tpm"), arguments.flag("keep")
            )
            request.words = arguments.value("words")?.lowercased().split { !$0.isLetter }.map(String.init)
            if let list = arguments.value("pcrs") {
                let parts = list.split { $0 == "," || $0 == "+" || $0.isWhitespace }
                request.pcrs = parts.compactMap { Int($0) }
                guard request.pcrs?.count == parts.count else {
                    throw UsageError(
                        "--pcrs: \"\(list)\" is not a list of numbers", hint: "use a list such as 0,2,4,7,8,9,11,12")
                }
            }
            return ApproveWorkerCommand(request: request)
        case "list": return OperationCommand(WorkersRequest(), list: { $0.text }, orNote: "no approved workers")
        case "revoke":
            let request = RevokeWorkerRequest(try arguments.next("NAME"))
            return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.trusts.policyShortfall })
        default: throw arguments.unknown(action: action)
        }
    }
}

struct EnrolWorkerCommand: Command {
    func run(_ session: Session) async throws {
        let report = try await session.perform(EnrolWorkerRequest()).get()
        session.output.result(report, text: report.enrolmentText)
    }
}

struct ApproveWorkerCommand: Command {
    var request: ApproveWorkerRequest

    func run(_ session: Session) async throws {
        let report = try await session.perform(request).get()
        try session.conclude(report, text: report.approvalText, report.trusts.policyShortfall)
    }
}
