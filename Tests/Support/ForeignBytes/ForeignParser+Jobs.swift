import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSearch
import QuloudSharing

/// What requesters, workers, trustees and TPMs say in jobs, and the texts of other people's vaults.
extension ForeignParser {
    static let jobs = [
        jobRequest, jobAnswer, jobProof, jobPolicy, quote, tpmKey, tpmSignature, workerDescription, passages,
    ]

    /// The parts of the sample proof.
    private struct Parts {
        let terms: JobTerms
        let record: AttestedRecord
        let order: Signed<JobOrder>
        let permit: JobPermit
        let evidence: JobEvidence
        let quote: Quote

        init() throws {
            let lines = SampleJob.proof.split(separator: "\n").map { Base64.decode($0.split(separator: " ")[1]) ?? [] }
            (terms, record) = (try JobTerms(encoded: lines[1]), try AttestedRecord(encoded: lines[2]))
            var reader = WireReader(lines[2])
            (order, permit) = (try Signed(from: &reader), try JobPermit(from: &reader))
            reader = WireReader(permit.encoded)
            evidence = try JobEvidence(from: &reader)
            // After the job's key and the nonces.
            let bytes = evidence.encoded
            quote = try Quote(encoded: Array(bytes.dropFirst(34 + 32 * Int(bytes[33]))))
        }
    }

    private static func description() throws -> WorkerDescription {
        var writer = WireWriter()
        try ForeignKeys.all().owner.contact.card(of: "work").card.write(to: &writer)
        return try WorkerDescription(encoded: writer.bytes + SampleJob.tpm + Bytes32().bytes + Parts().quote.encoded)
    }

    private static let jobRequest = ForeignParser("job-request") {
        let (keys, parts, name) = (try ForeignKeys.all(), try Parts(), ForeignKeys.requestHash)
        let steps: [JobStep] = [
            .terms(vault: "papers", owner: name, asks: true), .challenge, .release(parts.order, parts.evidence),
            .report(order: name, .done(parts.record)),
            .report(order: name, .failed(JobError(.noWorker, "gone", found: "x"))),
            .collect(vault: "papers", received: [name]), .describe(nonce: name, .usual), .activate(credential: [1]),
            .queue,
            .order(parts.order, parts.terms), .input(order: name, sealed: [2]), .status(order: name),
        ]
        let card = keys.owner.contact.card(of: "mia").card
        return steps.map { JobRequest($0, from: card, ForeignKeys.context(for: keys.node.id)).encoded }
    } parse: { bytes in
        let message =
            WireWriter(.jobRequest).bytes + bytes
            + (try ForeignKeys.all().owner.contact.sign(bytes, for: JobRequest.domain))
        return .canonical(try JobRequest.verified(message).encoded, bytes)
    }

    private static let jobAnswer = ForeignParser("job-answer") {
        let (keys, parts) = (try ForeignKeys.all(), try Parts())
        let answers: [JobAnswer] = [
            .accepted, .refused(JobError(.keyDelayed, "later", expected: "1")), .nonce(ForeignKeys.requestHash),
            .description(try description()), .activated([1]), .queue(length: 3), .granted(parts.permit),
            .done(parts.record, sealedAnswer: [2]), .releases([]),
            try JobAnswer(encoded: [2, 0, 1] + parts.terms.encoded + [0, 0]),
        ]
        return answers.map {
            Array(
                $0.signed(by: keys.node, at: ForeignKeys.now, request: ForeignKeys.requestHash).dropLast(
                    Ed25519.signatureCount))
        }
    } parse: { bytes in
        _ = try JobAnswer.verified(
            signed(bytes, domain: JobAnswer.domain), from: ForeignKeys.all().node.id, request: ForeignKeys.requestHash)
        return .taken
    }

    private static let jobProof = ForeignParser("job-proof") {
        [Array(SampleJob.proof.utf8)]
    } parse: { bytes in
        let proven = try JobProof(parsing: bytes).check()
        return .promise(proven.answer ?? SampleJob.answer == SampleJob.answer, "another answer is proven")
    }

    private static let jobPolicy = ForeignParser("job-policy") {
        var worker = WireWriter()
        worker.put(ForeignKeys.requestHash)
        worker.put(short: "work".utf8)
        worker.put(raw: [UInt8](repeating: 1, count: 32 + 64 + 1) + [0, 1] + [UInt8](repeating: 2, count: 4 + 32 + 32))
        return [
            JobPolicy(model: Bytes32(), of: 9, JobParameters(), [try ApprovedWorker(encoded: worker.bytes)]).encoded
        ]
    } parse: { bytes in
        .promise(try JobPolicy(encoded: bytes).workers.count <= JobPolicy.workersMax, "too many workers")
    }

    private static let quote = ForeignParser("tpm-quote") {
        var reader = WireReader(try Parts().quote.encoded)
        return [try reader.long(limit: 512)]
    } parse: { bytes in
        _ = try QuoteInfo(bytes)
        return .promise(bytes.starts(with: [0xFF, 0x54, 0x43, 0x47, 0x80, 0x18]), "it is no quote")
    }

    private static let tpmKey = ForeignParser("tpm-key") {
        let identity = try TPMIdentity(encoded: SampleJob.tpm)
        return [identity.attestationKey, identity.endorsementKey]
    } parse: { bytes in
        .promise(try TPMKey(bytes).name.count == 34, "its name is no SHA-256")
    }

    private static let tpmSignature = ForeignParser("tpm-signature") {
        [[0, 0x18, 0, 0x0B, 0, 1, 5, 0, 32] + ForeignKeys.requestHash.bytes]
    } parse: { bytes in
        .promise(try TPMSignature.plain(bytes).count == P256.count, "it has another length")
    }

    private static let workerDescription = ForeignParser("worker-description") {
        [try description().encoded]
    } parse: { bytes in
        var rule = ApprovalRule()
        rule.acceptsUnverified = true
        let said = try WorkerDescription(encoded: bytes)
        let approved = try? rule.check(said, of: NodeID(Bytes32()), called: "work", nonce: Bytes32())
        return .promise(approved == nil, "a quote for something else is approved")
    }

    private static let passages = ForeignParser("vault-text") {
        [Array(String(repeating: "The lease é ends 東京の会議.\r\n", count: 60).utf8)]
    } parse: { bytes in
        let texts = TextParts.passages(of: bytes)
        for text in texts { _ = (Keywords.spaced(text), Keywords.phrases(of: text)) }
        return .promise(
            texts.flatMap(TextParts.windows).allSatisfy { $0.utf8.count <= TextParts.windowMax }, "a window is too long"
        )
    }
}
