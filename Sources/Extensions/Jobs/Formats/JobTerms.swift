import QuloudCore
import QuloudSharing

/// A vault's deed, with the proof that it is in its owner's custody log.
package struct JobTerms: WireValue {
    var deed: [UInt8]
    var proof: DeedProof

    package init(deed: [UInt8], proof: DeedProof) { (self.deed, self.proof) = (deed, proof) }

    package func write(to writer: inout WireWriter) {
        writer.put(long: deed)
        proof.write(to: &writer)
    }

    package init(from reader: inout WireReader) throws {
        self.init(deed: try reader.long(limit: Deed.sizeMax), proof: try DeedProof(from: &reader))
    }

    func verified() throws(JobError) -> VerifiedTerms {
        let parsed: Deed
        do { parsed = try Deed.verified(deed) } catch { throw JobError(reading: "the deed", error) }
        guard proof.checkpoint(of: parsed, deed) != nil else {
            throw JobError(.policyNotInLog, "the owner's custody log does not have the deed with this policy")
        }
        return VerifiedTerms(
            terms: self, deed: parsed, policy: try JobPolicy(of: parsed),
            cosigners: proof.cosigners(among: parsed.trust.trustees))
    }
}

struct VerifiedTerms: Sendable {
    let terms: JobTerms
    let deed: Deed
    let policy: JobPolicy
    /// Trustees that cosigned the checkpoint.
    let cosigners: [NodeID]

    var trust: VaultTrust { deed.trust }
}

extension JobPolicy {
    init(of deed: Deed) throws(JobError) {
        guard !deed.jobPolicy.isEmpty else { throw JobError(.workerNotApproved, "the vault allows no jobs") }
        do { try self.init(encoded: deed.jobPolicy) } catch { throw JobError(reading: "the policy", error) }
    }
}
