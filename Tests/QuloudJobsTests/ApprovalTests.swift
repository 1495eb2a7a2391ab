import QuloudCore
import QuloudCrypto
import QuloudWorker
import Testing

@testable import QuloudJobs

/// A TPM behind a worker that lies about its keys.
struct ChangedTPM: Attester {
    let tpm: TPMTools
    let change: @Sendable (inout TPMIdentity) -> Void

    init(_ tpm: TPMTools, _ change: @escaping @Sendable (inout TPMIdentity) -> Void) {
        (self.tpm, self.change) = (tpm, change)
    }

    func enrol() async throws(JobError) -> TPMIdentity { try await identity() }
    func activate(_ credential: [UInt8]) async throws(JobError) -> [UInt8] { try await tpm.activate(credential) }

    func quote(_ selection: PCRSelection, for purpose: Bytes32) async throws(JobError) -> Quote {
        try await tpm.quote(selection, for: purpose)
    }

    func identity() async throws(JobError) -> TPMIdentity {
        var identity = try await tpm.identity()
        change(&identity)
        return identity
    }
}

extension Office {
    /// Starts the first worker on this TPM, and has Ada examine it.
    func approve(_ attester: any Attester, trusting authorities: [UInt8] = [], orAny: Bool = false) async throws
        -> ApprovedWorker
    {
        start(benches[0], attester: attester)
        var rule = ApprovalRule()
        (rule.authorities, rule.acceptsUnverified) = (authorities, orAny)
        let approval = WorkerApproval(line: line(ada.contact), rule: rule, credentials: SoftwareCredentials())
        return try await approval.run(benches[0].node, called: "work").worker
    }
}

@Suite(.timeLimit(.minutes(10)), .enabled(if: SoftwareTPM.isInstalled, "needs swtpm and tpm2-tools"))
struct ApprovalTests {
    @Test func anApprovedTPMAnswersUntilARegisterChanges() async throws {
        try await SoftwareTPM.with { tpm in
            try await Office.with { office in
                try await office.publish(workers: [office.approve(tpm.tools, trusting: tpm.authorities())])
                let proof = try await office.ask()
                #expect(try proof.check().isTPMVerified)
                try await tpm.extend(4)
                #expect(try await failure { try await office.ask() } == .measurementNotAllowed)
            }
        }
    }

    @Test func aTPMWithoutTheRightBankSaysSo() async throws {
        let error = try await SoftwareTPM.with(bank: "sha1") { tpm in
            await #expect(throws: JobError.self) { try await tpm.tools.quote(.usual, for: Bytes32()) }
        }
        #expect(error?.detail.contains("SHA-256 bank") == true)
    }

    @Test func approvalTiesTheKeyToTheCertifiedTPM() async throws {
        try await SoftwareTPM.with { certified in
            try await SoftwareTPM.with { second in
                try await Office.with { office in
                    let (trusted, genuine) = (try certified.authorities(), try await certified.tools.identity())
                    #expect(
                        try await failure { try await office.approve(second.tools, trusting: trusted) }
                            == .tpmUnverified)
                    #expect(try await !office.approve(second.tools, trusting: trusted, orAny: true).isVerified)

                    let borrowedCertificate = ChangedTPM(second.tools) { $0.certificate = genuine.certificate }
                    #expect(
                        try await failure { try await office.approve(borrowedCertificate, trusting: trusted) }
                            == .tpmUnverified)

                    let borrowedKey = ChangedTPM(second.tools) {
                        ($0.endorsementKey, $0.certificate) = (genuine.endorsementKey, genuine.certificate)
                    }
                    #expect(
                        try await failure { try await office.approve(borrowedKey, trusting: trusted) }
                            == .activationFailed)

                    // Bit 16 of the attributes is "restricted".
                    let unrestricted = ChangedTPM(certified.tools) { $0.attestationKey[7] &= ~1 }
                    let error = await #expect(throws: JobError.self) {
                        try await office.approve(unrestricted, trusting: trusted)
                    }
                    #expect(error?.detail.contains("not restricted") == true)
                }
            }
        }
    }
}
