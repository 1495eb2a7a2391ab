import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudTestKit
import Testing

@testable import QuloudJobs
@testable import QuloudSharing

/// A worker's request for the key at the first trustee, made by hand.
struct Attempt {
    let office: Office
    var order: Signed<JobOrder>
    var evidence: JobEvidence
    private var bench: Office.Bench { office.benches[0] }

    init(_ office: Office, by requester: ContactKeys? = nil, _ edit: (inout JobOrder) -> Void = { _ in }) async throws {
        let (requester, entropy, bench) = (requester ?? office.mia, SystemEntropy(), office.benches[0])
        let deed = try #require(try await office.desks[0].deeds.all().values.first).deed
        var order = JobOrder(
            id: entropy.bytes32(), owner: deed.trust.owner.signingKey, vault: "papers",
            policy: try JobPolicy(of: deed).digest,
            worker: bench.node, requester: office.line(requester).card, question: entropy.bytes32(),
            replyKey: entropy.bytes32(), expires: office.time.now.advanced(by: JobOrder.validity))
        edit(&order)
        var nonces: [Bytes32] = []
        if case .nonce(let nonce)? = try await office.line(bench).ask(office.desks[0].keys.id, .challenge) {
            nonces = [nonce]
        }
        (self.office, self.order) = (office, Signed(order, by: requester))
        evidence = JobEvidence(
            jobKey: try X25519.KeyPair.generate().publicKey, nonces: nonces,
            quote: Quote(info: [], signature: [], values: []))
        quote()
    }

    /// Replaces the quote with one over the order, the key and the nonces as they are now.
    mutating func quote(with tpm: FakeTPM? = nil, _ selection: PCRSelection = .usual) {
        let purpose = JobEvidence.purpose(order.value, jobKey: evidence.jobKey, nonces: evidence.nonces)
        evidence.quote = (tpm ?? bench.tpm).quote(selection, for: purpose)
    }

    /// Changes the signed bytes of the quote, and signs them again.
    mutating func forge(_ edit: (inout [UInt8]) -> Void) {
        edit(&evidence.quote.info)
        evidence.quote.signature = bench.tpm.sign(evidence.quote.info)
    }

    /// nil if the trustee gives its contribution.
    func refusal(sentBy sender: Office.Bench? = nil) async throws -> JobError.Name? {
        switch try await office.line(sender ?? bench).ask(office.desks[0].keys.id, .release(order, evidence)) {
        case .refused(let error): return error.name
        case .contribution: return nil
        case let other: throw Failure(.failed, "unexpected answer \(String(describing: other))")
        }
    }
}

extension Office {
    /// What a dishonest worker could make of a proof: it changes the record, then signs and quotes it again.
    func forged(_ proof: JobProof, _ edit: (inout JobRecord) -> Void) throws -> JobProof {
        var (proof, record) = (proof, proof.attested.record.value)
        let bench = try #require(benches.first { $0.node == record.order.value.worker })
        edit(&record)
        let signed = Signed(record, by: bench.keys)
        proof.attested = AttestedRecord(
            record: signed, quote: bench.tpm.quote(.usual, for: AttestedRecord.purpose(signed)))
        return proof
    }
}
