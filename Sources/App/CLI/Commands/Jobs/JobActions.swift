import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudJobs
import QuloudPresentation
import QuloudServices
import QuloudSharing

struct AllowJobsCommand: Command {
    var request: AllowJobsRequest

    func run(_ session: Session) async throws {
        var request = request
        request.model = request.model.map(session.absolute)
        let report = try await session.perform(request).get()
        try session.conclude(report, text: report.text, (report.trust.map { [$0] } ?? []).policyShortfall)
    }
}

struct JobListCommand: Command {
    func run(_ session: Session) async throws {
        let (report, gap) = try await session.jobs()
        if report.jobs.isEmpty {
            session.output.note(gap == nil ? "no jobs have run" : "no known jobs")
        } else {
            session.output.list(
                report.jobs, text: report.jobs.text(.current, namesFiles: session.options.verbosity > 0))
        }
        try session.conclude(gap)
    }
}

struct RunJobCommand: Command {
    var request: RunJobRequest
    var owner: RawText?
    /// Where the proof is written.
    var file: RawText?
    var hidden: Set<String> = []

    func run(_ session: Session) async throws {
        var request = request
        if case .ask(let question, let vault, _) = request.wish {
            request.wish = .ask(question, vault: vault, owner: owner.map(session.card))
        }
        let target = try file.map(session.newFile)
        var proof: JobProof
        do {
            proof = try JobProof(parsing: Array(try await session.perform(request).get().utf8))
        } catch let failure as Failure where failure.kind == .interrupted {
            throw Failure(
                .interrupted, failure.message,
                hint: "a job that was ordered keeps running; get its answer with `quloud job run --resume ID`")
        }
        let proven = try proof.check()
        session.output.result(proven, text: SafeText.lines(proven.answer ?? ""))
        session.output.note(proven.summary)
        if hidden.contains("question") { proof.question = nil }
        if hidden.contains("answer") { proof.answer = nil }
        do {
            if let target { try QuloudNode.writeDocument(proof.text, to: target) }
        } catch {
            throw Failure(
                .partly, "the proof was not saved: \(error.message)",
                hint: "run `quloud job run --resume \(shortID(proven.job)) --proof FILE`")
        }
        if let doubt = proven.doubt { throw doubt }
    }
}

/// Needs no node, unless it repeats the inference.
struct VerifyJobCommand: Command {
    var file: RawText
    /// A file with a contact card.
    var owner: RawText?
    var reruns = false

    var worksAsNode: Bool { reruns }

    func run(_ session: Session) async throws {
        // Without a usable node the proof is checked all the same, and the result says what was left out.
        let hasNode = (try? session.existingNode()) != nil && (try? session.becomeUserOfNode()) != nil
        let card = try owner.map { try ContactCard(text: session.text(in: $0)) }
        let proof = try JobProof(parsing: BoundedFile.read(session.absolute(file).text, sizeMax: JobProof.sizeMax))
        var proven = try proof.check(owner: card)
        if hasNode { proven.workerStanding = try? await session.perform(WorkerStandingRequest(proof)).standing }
        if reruns { proven.isRerun = try await session.performBeside(RerunJobRequest(proof)).get() }
        session.output.result(proven, text: proven.text(.current))
        if card == nil {
            session.output.note("anybody can make a policy: compare the owner's words, or add --owner CARD")
        }
        if let doubt = proven.doubt { throw doubt }
    }
}

extension Session {
    /// The owner's jobs, and why some may be missing. What the log has is listed even without a broker.
    func jobs() async throws -> (JobsRequest.Report, gap: Failure?) {
        do {
            let report = try await perform(JobsRequest(collects: true))
            return (report, Failure(silentTrustees: report.silent))
        } catch let failure as Failure where failure.kind == .fabricUnreachable {
            let gap = Failure(
                .partly, "the list may be incomplete because the trustees could not be queried: \(failure.message)",
                hint: failure.hint)
            return (try await perform(JobsRequest(collects: false)), gap)
        }
    }
}
