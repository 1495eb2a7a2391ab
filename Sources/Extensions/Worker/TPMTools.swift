import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudJobs
import QuloudSystem
import Synchronization

/// A TPM, through tpm2-tools. The attestation key is a primary key, so nothing but its public half is stored.
package final class TPMTools: Attester {
    private let tpm: TPMProgram
    /// Has the attestation key since the enrolment.
    private let enrolment: SystemPath
    private let supplied: Endorsement
    /// A TPM takes one command at a time, and has room for few objects.
    private let turn = AsyncLock()
    /// The saved context of the attestation key, which is good until the TPM is reset.
    private let context = Mutex<[UInt8]?>(nil)

    private static let pool = BlockingPool(label: "quloud.tpm", width: 1)
    private static let attributes = "fixedtpm|fixedparent|sensitivedataorigin|userwithauth|restricted|sign|noda"
    /// Where the TCG's profile puts the certificate of the RSA endorsement key.
    private static let certificateIndex = 0x01c0_0002
    /// Where it puts intermediate certificates, which Intel's TPMs have. One may continue at the next index.
    private static let chainIndexes = 0x01c0_0100...0x01c0_01ff

    package init(_ connection: String, enrolment: String, _ supplied: Endorsement = Endorsement()) {
        self.supplied = supplied
        (tpm, self.enrolment) = (TPMProgram(connection: connection), Array(enrolment.utf8))
    }

    package func enrol() async throws(JobError) -> TPMIdentity {
        let identity = try await taking { try await self.read() }
        do {
            try await Self.pool.run { [enrolment] in
                try AtomicFile.write(identity.attestationKey, to: enrolment, permissions: 0o600)
            }
        } catch {
            throw JobError(.tpmUnavailable, "cannot record the enrolment: \(error)")
        }
        return identity
    }

    package func identity() async throws(JobError) -> TPMIdentity {
        let enrolled = try await enrolledKey()
        let identity = try await taking { try await self.read() }
        guard identity.attestationKey == enrolled else {
            throw JobError(.tpmUnavailable, "the TPM is not the one that was enrolled; run `quloud worker enrol` again")
        }
        return identity
    }

    package func quote(_ selection: PCRSelection, for purpose: Bytes32) async throws(JobError) -> Quote {
        try await taking {
            if let saved = self.context.withLock({ $0 }),
                let quote = try? await self.quote(selection, purpose, with: saved)
            {
                return quote
            }
            return try await self.quote(selection, purpose, with: self.attestationKey().context)
        }
    }

    package func activate(_ credential: [UInt8]) async throws(JobError) -> [UInt8] {
        _ = try await enrolledKey()
        return try await taking {
            let (key, endorsement) = (try await self.attestationKey().context, try await self.endorsementKey().context)
            try await self.flush()
            var session = try await self.tpm.run("startauthsession", "--policy-session", "-S", .file())[0]
            var secret: [UInt8]?
            do {
                session = try await self.tpm.run(
                    "policysecret", "-S", .file(session), "-c", "e", self.supplied.password())[0]
                let files = try await self.tpm.run(
                    "activatecredential", "-c", .file(key), "-C", .file(endorsement), "-i", .file(credential), "-o",
                    .file(), "-P",
                    .file(session, prefix: "session:"))
                (secret, session) = (files[3], files[4])
            } catch {}
            _ = try? await self.tpm.run("flushcontext", .file(session))
            guard let secret else {
                throw JobError(.activationFailed, "the TPM cannot open the credential for its attestation key")
            }
            return secret
        }
    }

    private func enrolledKey() async throws(JobError) -> [UInt8] {
        guard let key = try? await Self.pool.run({ [enrolment] in try AtomicFile.read(enrolment, sizeMax: 4096) })
        else {
            throw JobError(.tpmUnavailable, "the worker is not enrolled; run `quloud worker enrol` there")
        }
        return key
    }

    private func read() async throws -> TPMIdentity {
        let (attestation, endorsement) = (try await attestationKey().key, try await endorsementKey().key)
        return TPMIdentity(
            endorsementKey: endorsement, attestationKey: attestation, certificate: try await certificates())
    }

    private func certificates() async throws -> [UInt8] {
        var own = try await supplied.certificates()
        if own == nil { own = await stored(at: Self.certificateIndex) }
        // Many TPMs have no certificate, which is for the owner to judge.
        guard let own else { return [] }
        var intermediates: [UInt8] = []
        for index in Self.chainIndexes {
            guard let part = await stored(at: index) else { break }
            intermediates += part
        }
        let chain = Endorsement.unpadded(own) + Endorsement.unpadded(intermediates)
        guard chain.count <= TPMIdentity.certificateMax else {
            throw JobError(
                .tpmUnavailable, "the TPM's certificates are longer than \(Wording.bytes(TPMIdentity.certificateMax))")
        }
        return chain
    }

    private func stored(at index: Int) async -> [UInt8]? {
        try? await tpm.run("nvread", .text("0x" + String(index, radix: 16)), "-o", .file())[0]
    }

    private func attestationKey() async throws -> (context: [UInt8], key: [UInt8]) {
        try await flush()
        let saved = try await tpm.run(
            "createprimary", "-C", "e", "-G", "ecc256:ecdsa-sha256:null", "-g", "sha256", "-a", .text(Self.attributes),
            "-c", .file(), "-P", supplied.password())[0]
        context.withLock { $0 = saved }
        return (saved, try await tpm.run("readpublic", "-c", .file(saved), "-o", .file())[1])
    }

    private func endorsementKey() async throws -> (context: [UInt8], key: [UInt8]) {
        try await flush()
        let files = try await tpm.run("createek", "-G", "rsa", "-c", .file(), "-u", .file(), "-P", supplied.password())
        return (files[0], files[1])
    }

    private func quote(_ selection: PCRSelection, _ purpose: Bytes32, with key: [UInt8]) async throws -> Quote {
        try await flush()
        let files = try await tpm.run(
            "quote", "-c", .file(key), "-g", "sha256", "-l", .text("sha256:\(selection)"), "-q", .text(purpose.hex),
            "-m", .file(),
            "-s", .file(), "-o", .file(), "-F", "values")
        let values = stride(from: 0, to: files[3].count, by: 32).compactMap { Bytes32(files[3][$0...].prefix(32)) }
        guard values.count == selection.numbers.count else {
            throw JobError(
                .tpmUnavailable, "the TPM has no SHA-256 bank of PCRs; turn it on in the firmware's settings")
        }
        return Quote(info: files[1], signature: try TPMSignature.plain(files[2]), values: values)
    }

    /// Without a resource manager, as with swtpm, objects stay in the TPM after the program that loaded them.
    private func flush() async throws {
        guard !tpm.connection.contains("tpmrm"), !tpm.connection.hasPrefix("tabrmd") else { return }
        try await tpm.run("flushcontext", "--transient-object")
    }

    private func taking<Value>(_ work: () async throws -> Value) async throws(JobError) -> Value {
        do {
            try await turn.lock()
            defer { turn.unlock() }
            return try await work()
        } catch {
            throw error as? JobError ?? JobError(.tpmUnavailable, "\(error)")
        }
    }
}
