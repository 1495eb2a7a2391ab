import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a requester keeps of an order, to resume it.
struct JobTicket: WireValue {
    var order: Signed<JobOrder>
    var terms: JobTerms
    var question: Opening
    /// The secret half of the order's reply key.
    var replySecret: Bytes32

    func write(to writer: inout WireWriter) {
        writer.put(value: order)
        writer.put(value: terms)
        writer.put(value: question)
        writer.put(replySecret)
    }
}

extension JobTicket {
    init(from reader: inout WireReader) throws {
        self.init(
            order: try reader.value(), terms: try reader.value(), question: try reader.value(),
            replySecret: try reader.value())
    }
}

/// Has one of a policy's workers answer a question, and verifies the proof.
struct Requester: Sendable {
    let line: any JobLine
    /// By the ids of their orders.
    let tickets: SealedRecords<JobTicket>
    /// How long a worker may be silent before the next one gets the order.
    let patience: Duration
    let tell: @Sendable (_ text: String, _ isWarning: Bool) -> Void

    /// - Parameter only: the name of the one worker to ask.
    func run(_ question: String, under terms: VerifiedTerms, only: String? = nil, except tried: NodeID? = nil)
        async throws -> JobProof
    {
        let approved = terms.policy.workers.filter { only == nil || $0.name == only }
        guard !approved.isEmpty else {
            throw JobError(
                .workerNotApproved,
                "the policy of vault \(terms.trust.vault) approves no worker\(only.map { " named \($0)" } ?? "")")
        }
        let queues = try await line.ask(approved.map(\.node), .queue) { $0.values.contains(.queue(length: 0)) }
        func load(_ worker: ApprovedWorker) -> Int {
            guard worker.node != tried, case .queue(let length)? = queues[worker.node] else { return .max }
            return length
        }
        var failure = JobError(.noWorker, "no approved worker answers: \(approved.map(\.name).joined(separator: ", "))")
        // One that was slow to answer comes last, and is asked again then.
        var waiting = approved.sorted { load($0) < load($1) }[...]
        while let worker = waiting.popFirst() {
            let isAnswering =
                if queues[worker.node] != nil { true } else { try await line.ask(worker.node, .queue) != nil }
            guard isAnswering else { continue }
            do {
                return try await follow(order(question, from: worker, under: terms), isNew: true)
            } catch let error as JobError where error.isOfWorker {
                failure = error
                if !waiting.isEmpty {
                    tell("worker \(worker.name) failed, trying the next: \(error.failure.message)", true)
                }
            }
        }
        throw failure
    }

    /// The ticket whose id starts like this.
    func ticket(_ id: String) async throws -> JobTicket {
        let found = try await tickets.all().filter { !id.isEmpty && $0.key.hex.hasPrefix(id.lowercased()) }
        guard let ticket = found.first?.value, found.count == 1 else {
            throw Failure(
                .notFound, found.isEmpty ? "this node has no job \(id) to resume" : "\(id) matches \(found.count) jobs",
                hint: "give the id that `quloud job run` printed within the last hours, or ask the question again")
        }
        return ticket
    }

    private func order(_ question: String, from worker: ApprovedWorker, under terms: VerifiedTerms) async throws
        -> JobTicket
    {
        let (opening, secret, now) = (
            Opening(question, salt: line.entropy.bytes32()), line.entropy.bytes32(), line.time.now
        )
        let order = JobOrder(
            id: line.entropy.bytes32(), owner: terms.trust.owner.signingKey, vault: terms.trust.vault,
            policy: terms.policy.digest, worker: worker.node, requester: line.card,
            question: opening.commitment(.question),
            replyKey: try X25519.KeyPair(secret: SecretBytes(copying: secret)).publicKey,
            expires: now.advanced(by: JobOrder.validity))
        let ticket = JobTicket(
            order: Signed(order, by: line.keys), terms: terms.terms, question: opening, replySecret: secret)
        try await tickets.change { all in
            let old = all.filter { now.since($0.value.order.value.expires) > JobOrder.validity * 2 }
            return old.mapValues { _ -> JobTicket? in nil }.merging([order.id: ticket]) { $1 }
        }
        tell("job \(order.id.hex.prefix(12)) goes to worker \(worker.name)", false)
        return ticket
    }

    /// Polls the worker until the job has ended.
    func follow(_ ticket: JobTicket, isNew: Bool) async throws -> JobProof {
        let (order, terms, time) = (ticket.order.value, try ticket.terms.verified(), line.time)
        let worker = try terms.policy.worker(order.worker)
        let start = time.uptime
        // A worker that only ever says "running" must not keep the requester for ever.
        let end = order.expires.advanced(by: JobOrder.validity)
        var (step, heard) = (isNew ? JobStep.order(ticket.order, ticket.terms) : .status(order: order.digest), start)
        while time.now < end {
            let answer = try await line.ask(worker.node, step)
            if answer != nil { (step, heard) = (.status(order: order.digest), time.uptime) }
            switch answer {
            case .refused(let error): throw error
            case .unknown: throw JobError(.noWorker, "worker \(worker.name) has restarted, and lost the job")
            case .done(let attested, let sealed):
                return try proof(attested, sealed, for: ticket, owner: terms.trust.owner)
            case .granted(let permit):
                try permit.check(for: order, worker, terms.trust)
                let sealed = try HPKE.seal(
                    ticket.question.encoded, to: permit.evidence.jobKey, info: order.info(.question))
                step = .input(order: order.digest, sealed: sealed)
            case nil where time.uptime - heard >= patience:
                throw JobError(.noWorker, "worker \(worker.name) has stopped answering")
            default: break
            }
            try await time.sleep(for: min(max((time.uptime - start) / 30, .milliseconds(50)), .seconds(2)))
        }
        throw JobError(.orderExpired, "worker \(worker.name) did not finish the job")
    }

    private func proof(_ attested: AttestedRecord, _ sealed: [UInt8], for ticket: JobTicket, owner: ContactCard) throws
        -> JobProof
    {
        let order = ticket.order.value
        try JobError.require(
            attested.record.value.order.value.digest, is: order.digest, or: .questionMismatch,
            "the record is of another order")
        let keys = try X25519.KeyPair(secret: SecretBytes(copying: ticket.replySecret))
        guard let bytes = try? HPKE.open(sealed, with: keys, info: order.info(.answer)),
            let answer = try? Opening(encoded: bytes.withUnsafeBytes { Array($0) })
        else { throw JobError(.answerMismatch, "the answer is not sealed to this order's key") }
        let proof = JobProof(terms: ticket.terms, attested: attested, question: ticket.question, answer: answer)
        _ = try proof.check(owner: owner)
        return proof
    }
}
