import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem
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
                #expect(try proof.check().coverage.warning?.contains("are empty") == true)
                // Where GRUB measures the initrd.
                try await tpm.extend(9)
                #expect(try await failure { try await office.ask() } == .measurementNotAllowed)
            }
        }
    }

    @Test(
        arguments: [
            ([0, 4, 7, 8, 9], [11, 12], []), ([0, 4, 7, 11], [8, 9, 12], []),
            ([0, 2, 4, 7], [11], ["initrd", "kernel command line"]), ([0, 4, 7, 11], [], ["kernel command line"]),
        ] as [([Int], [Int], [String])])
    func aBootStateNamesWhatItOmits(measured: [Int], empty: [Int], omits: [String]) {
        var registers: [Int: Bytes32] = [:]
        for number in measured { registers[number] = SHA256.hash([1]) }
        for number in empty { registers[number] = Bytes32() }
        #expect(BootCoverage(registers).omits == omits)
    }

    @Test func certificatesComeFromTheChipOrAFileAndAPasswordFromAFile() async throws {
        try await SoftwareTPM.with { tpm in
            try await Office.with { office in
                func file(_ name: String) throws -> [UInt8] {
                    try #require(try AtomicFile.read(Array("\(tpm.folder)/\(name)".utf8), sizeMax: 1 << 16))
                }
                let root = try file("ca/swtpm-localca-rootca-cert.pem")
                #expect(try await failure { try await office.approve(tpm.tools, trusting: root) } == .tpmUnverified)

                try await tpm.shell(
                    """
                    for name in issuer swtpm-localca-rootca-cert; do openssl x509 -in ca/$name.pem -outform der; done >chain
                    split -n 3 -d chain part
                    for n in 00 01 02; do
                        tpm2_nvdefine 0x01c001$n -s $(stat -c %s part$n)
                        tpm2_nvwrite 0x01c001$n -i part$n
                    done
                    openssl req -x509 -newkey ed25519 -nodes -subj /CN=other -keyout other.key -out other.pem
                    """)
                #expect(try await office.approve(tpm.tools, trusting: root).isVerified)
                // The chip has a whole chain, with its own root.
                #expect(
                    try await failure { try await office.approve(tpm.tools, trusting: file("other.pem")) }
                        == .tpmUnverified, "chip-certifies-itself")

                try await tpm.shell(
                    """
                    tpm2_nvread 0x01c00002 -o ek.der
                    openssl x509 -inform der -in ek.der -out ek.pem
                    tpm2_nvundefine -C p 0x01c00002
                    tpm2_changeauth -c e walnut
                    echo walnut >password
                    """)
                let refusal = await #expect(throws: JobError.self) { try await tpm.tools.identity() }
                #expect(refusal?.detail.contains("endorsement_password_file") == true)
                for name in ["ek.der", "ek.pem"] {
                    let supplied = Endorsement(
                        certificateFile: "\(tpm.folder)/\(name)", passwordFile: "\(tpm.folder)/password")
                    let tools = TPMTools(tpm.connection, enrolment: "\(tpm.folder)/enrolment", supplied)
                    #expect(try await office.approve(tools, trusting: root).isVerified)
                }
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
