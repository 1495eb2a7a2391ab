import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudSystem
import Synchronization

/// Takes orders, and runs one job after the other. Everything but cached models is in memory.
final class Worker: Sendable {
    struct Tools: Sendable {
        let line: any JobLine
        let attester: any Attester
        let sandbox: any Sandbox
        /// The newest files of a vault.
        let openVault: @Sendable (VaultTrust, SecretBytes) async throws -> any VaultFiles
        let logger: Logger
    }

    private struct Job {
        let run: JobRun
        /// The member who brought the order. Cards cost nothing, so limits go by this.
        let member: NodeID
        let question = Promise<[UInt8]>()
        var state = JobAnswer.queued
        var endedAt: Duration?
    }

    private let node: NodeID
    private let tools: Tools
    /// By the digests of their orders.
    private let jobs = Mutex<[Bytes32: Job]>([:])
    private let queue = AsyncStream.makeStream(of: Bytes32.self)

    static let (queueMax, queueMaxPerMember) = (32, 8)
    /// How long a sealed answer waits for a requester who resumes, and how many do.
    private static let (keptFor, keptMax): (Duration, Int) = (.seconds(3600), 256)
    private static let questionPatience: Duration = .seconds(60)

    init(_ node: NodeID, _ tools: Tools) { (self.node, self.tools) = (node, tools) }

    /// nil for a step that is not a worker's.
    func answer(_ step: JobStep, from sender: ContactCard, at member: NodeID) async -> JobAnswer? {
        do throws(JobError) {
            switch step {
            case .describe(let nonce, let selection):
                return .description(try await describe(nonce, PCRSelection(selection.numbers)))
            case .activate(let credential): return .activated(try await tools.attester.activate(credential))
            case .queue: return .queue(length: jobs.withLock { $0.values.count { $0.endedAt == nil } })
            case .order(let order, let terms): return try take(order, terms, from: sender, at: member)
            case .input(let order, let sealed):
                guard let job = job(order, of: sender) else { return .unknown }
                job.question.fulfil(.success(sealed))
                return .accepted
            case .status(let order): return job(order, of: sender)?.state ?? .unknown
            default: return nil
            }
        } catch {
            return .refused(error)
        }
    }

    /// Runs until cancelled.
    func run() async {
        await withDiscardingTaskGroup { reports in
            for await name in queue.stream {
                guard let job = jobs.withLock({ $0[name] }), let (state, end) = await finish(job, name) else {
                    continue
                }
                // First, so that the owner who hears of an answer also finds its record.
                let missing = await report(end, of: job.run, to: job.run.terms.trust.trustees)
                jobs.withLock {
                    $0[name]?.state = state
                    $0[name]?.endedAt = tools.line.time.uptime
                }
                tell(end, of: job.run)
                if missing { reports.addTask { await self.keepReporting(end, of: job.run) } }
            }
            reports.cancelAll()
        }
    }

    private func describe(_ nonce: Bytes32, _ selection: PCRSelection) async throws(JobError) -> WorkerDescription {
        let (card, tpm, runtime) = (
            tools.line.card, try await tools.attester.identity(), try await tools.sandbox.runtimeDigest()
        )
        let purpose = WorkerDescription.purpose(nonce: nonce, node: node, card: card, runtime: runtime)
        return WorkerDescription(
            card: card, tpm: tpm, runtime: runtime, quote: try await tools.attester.quote(selection, for: purpose))
    }

    private func job(_ order: Bytes32, of sender: ContactCard) -> Job? {
        jobs.withLock { $0[order] }.flatMap { $0.run.order.value.requester.signingKey == sender.signingKey ? $0 : nil }
    }

    private func take(_ order: Signed<JobOrder>, _ terms: JobTerms, from sender: ContactCard, at member: NodeID)
        throws(JobError) -> JobAnswer
    {
        let terms = try terms.verified()
        let worker = try ReleaseRule.worker(for: order, under: terms.deed)
        guard worker.node == node, worker.key == tools.line.card.signingKey else {
            throw JobError(.workerNotApproved, "the owner approved another node or card than this worker's")
        }
        guard sender.signingKey == order.value.requester.signingKey else {
            throw JobError(.notEntitled, "the order was sent by somebody else than its requester")
        }
        let (name, now) = (order.value.digest, tools.line.time.uptime)
        let job = Job(run: JobRun(order: order, terms: terms, worker: worker, tools: tools), member: member)
        return jobs.withLock { jobs in
            if let known = jobs[name] { return known.state }
            let ended = jobs.compactMapValues(\.endedAt).sorted { $0.value > $1.value }
            for (place, old) in ended.enumerated() where place >= Self.keptMax || now - old.value > Self.keptFor {
                jobs[old.key] = nil
            }
            let waiting = jobs.values.filter { $0.endedAt == nil }
            guard waiting.count < Self.queueMax, waiting.count(where: { $0.member == member }) < Self.queueMaxPerMember
            else {
                return .refused(JobError(.limitExceeded, "the queue of worker \(worker.name) is full"))
            }
            jobs[name] = job
            queue.continuation.yield(name)
            return .queued
        }
    }

    /// nil if the worker is stopping.
    private func finish(_ job: Job, _ name: Bytes32) async -> (JobAnswer, JobEnd)? {
        do {
            let (record, answer) = try await job.run.run { permit in
                jobs.withLock { $0[name]?.state = .granted(permit) }
                defer { jobs.withLock { $0[name]?.state = .running } }
                return try await question(of: job)
            }
            return (.done(record, sealedAnswer: answer), .done(record))
        } catch {
            guard !Task.isCancelled else { return nil }
            let reason = error as? JobError ?? JobError(.runtimeFailed, Failure(explaining: error).message)
            return (.refused(reason), .failed(reason))
        }
    }

    private func question(of job: Job) async throws -> [UInt8] {
        guard let question = try await tools.line.time.limit(Self.questionPatience, { try await job.question.value() })
        else { throw JobError(.orderExpired, "the requester did not send the question within a minute") }
        return question
    }

    /// Returns whether no trustee has taken the report, although one that is silent may have released the key.
    private func report(_ end: JobEnd, of run: JobRun, to trustees: [NodeID]) async -> Bool {
        let answers =
            (try? await tools.line.ask(trustees, .report(order: run.order.value.digest, end)) { _ in true }) ?? [:]
        return !answers.values.contains(.accepted) && answers.count < trustees.count
    }

    private func keepReporting(_ end: JobEnd, of run: JobRun) async {
        for minutes in [1, 4, 10, 30] {
            guard (try? await tools.line.time.sleep(for: .seconds(60 * minutes))) != nil,
                await report(end, of: run, to: run.terms.trust.trustees)
            else { return }
        }
    }

    private func tell(_ end: JobEnd, of run: JobRun) {
        let order = run.order.value
        let (id, person) = (String(order.id.hex.prefix(12)), run.terms.deed.name(of: order.requester))
        guard case .failed(let error) = end else {
            return tools.logger.tell(
                .jobEnded, "answered job \(id) of \(person)",
                [.subject: .string(id), .vault: .string(order.vault), .person: .string(person)])
        }
        tools.logger.tell(
            .jobEnded, "job \(id) of \(person) failed",
            [
                .subject: .string(id), .vault: .string(order.vault), .person: .string(person),
                .error: .string(error.failure.message),
            ])
    }
}
