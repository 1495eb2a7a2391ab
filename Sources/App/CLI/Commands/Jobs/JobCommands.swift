import QuloudConfiguration
import QuloudCore
import QuloudJobs
import QuloudPresentation
import QuloudServices
import QuloudSharing

enum JobCommands: CommandExtension {
    static func showVaultAccess(_ request: AskForVaultRequest, asks: Bool, _ session: Session) async throws -> Bool {
        let access = try await session.perform(JobAccessRequest(request.vault, of: request.owner, asks: asks))
        session.output.list(access, text: access.map { $0.text + "\n" }.joined())
        return !access.isEmpty
    }

    static func refusal(ofVault vault: String, of owner: String?, _ session: Session) async -> Failure? {
        guard (try? await session.perform(JobAccessRequest(vault, of: owner, asks: false)))?.isEmpty == false else {
            return nil
        }
        return Failure(
            .failed, "your access to vault \(vault) is for jobs only, so its trustees do not give you the key",
            hint: "ask questions with `quloud job run \(Wording.argument(vault)) QUESTION`")
    }

    static func showReleases(afterOthers: Bool, _ session: Session) async throws -> (hasAny: Bool, gap: Failure?) {
        let (jobs, gap) = try await session.jobs()
        guard !jobs.releases.isEmpty else { return (false, gap) }
        session.output.list(jobs.releases, text: (afterOthers ? "\n" : "") + jobs.releases.text(.current))
        return (true, gap)
    }

    /// A node that cannot be asked is reported by `status`.
    static func examine(_ configuration: Configuration, after findings: [Finding], _ session: Session) async
        -> [Finding]
    {
        guard !configuration.worker.runtime.isEmpty,
            findings.filter({ ["tpm", "sandbox", "runtime"].contains($0.subject) }).worst == .good,
            case .failed(let error)? = try? await session.perform(CheckWorkerRequest())
        else { return [] }
        return [
            Finding(
                .attention, "worker",
                "the running node cannot run jobs, although this command can: \(error.failure.message)",
                hint: "check the restrictions of its service with `systemctl cat quloud-worker`")
        ]
    }
}
