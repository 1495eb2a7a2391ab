import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem

/// What a node depends on, and does not make itself: disk, certificates, files with secrets.
struct Surroundings: Sendable {
    let configuration: Configuration
    let directory: DataDirectory

    /// - Parameter broker: what the connection tells, if there is one.
    func status(_ broker: BrokerFacts? = nil) -> MachineStatus {
        var status = MachineStatus()
        if let place = try? FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY),
            let room = try? place.room()
        {
            (status.freeBytes, status.totalBytes) = room
        }
        (status.isBrokerAway, status.isBrokerRefusing) = (broker?.isAway, broker?.isRefusing)
        if configuration.owner.enabled, !directory.hasOwner || directory.isRecovering { status.isOwnerMissing = true }
        let problems = configuration.channelFiles.compactMap(Self.problem)
        status.notifierProblems = problems.isEmpty ? nil : problems.map(\.message)
        status.notifierHints = problems.isEmpty ? nil : problems.map { $0.hint ?? "" }
        if configuration.notifies.contains(where: { !$0.mail.isEmpty && $0.smtp.isEmpty }), !Self.hasSendmail {
            status.isSendmailMissing = true
        }
        if SystemTime().now < FabricKeys.earliest { status.isClockUnset = true }
        status.brokerHoles = broker?.holes
        status.foldersOutsideVolumes = Container.foldersOutsideVolumes(configuration)
        status.certificates = certificateFiles.compactMap { file in
            (try? end(of: file)).map { MachineStatus.Certificate(file: file.path, endsAt: $0.milliseconds) }
        }
        return status
    }

    /// Files that the configuration names and that cannot be used as they are. A broker of its own reads them only when it starts.
    func wrongFiles() -> [Finding] {
        let secrets = Self.problems(of: secretFiles).map { Finding("files", $0) }
        let certificates = certificateFiles.compactMap { file -> Finding? in
            do {
                _ = try end(of: file)
                return nil
            } catch {
                return Finding("files", Failure(explaining: error))
            }
        }
        return secrets + certificates
    }

    private static func problem(of file: NamedFile) -> Failure? {
        do throws(FileReadError) {
            try BoundedFile.checkSecret(file.path)
            return nil
        } catch {
            return error.reason == .system(ENOENT)
                ? Failure(.failed, error.description, hint: file.hint) : error.failure
        }
    }

    private static func problems(of secretFiles: [String]) -> [Failure] {
        secretFiles.compactMap { path in
            do throws(FileReadError) {
                try BoundedFile.checkSecret(path)
                return nil
            } catch {
                return error.failure
            }
        }
    }

    /// The package's own only passes mail on to the machine's.
    private static var hasSendmail: Bool {
        ["/usr/sbin/sendmail", "/usr/lib/sendmail"].contains(where: FileAccess.exists)
            || ConfinedRun.find("sendmail").map { $0.firstRange(of: "/quloud/") == nil } == true
    }

    private var isEmbedded: Bool { configuration.fabric.broker == .embedded }

    private var secretFiles: [String] {
        let (fabric, broker) = (configuration.fabric, configuration.broker)
        let page = configuration.page
        let own =
            [configuration.owner.passphraseFile] + (page.enabled ? [page.tlsKeyFile, page.tokenFile] : [])
            + (isEmbedded ? [broker.passwordFile, broker.tlsKeyFile] : [])
        return
            ([fabric.passwordFile, fabric.tokenFile, fabric.credentialsFile, fabric.nkeySeedFile, fabric.tlsKeyFile]
            + own)
            .filter { !$0.isEmpty }
    }

    private struct CertificateFile {
        let path: String
        /// Of authorities: one that is good is enough. Else all of them are a chain.
        let isAuthority: Bool
    }

    private var certificateFiles: [CertificateFile] {
        let own =
            (isEmbedded ? [configuration.broker.tlsCertificateFile] : [])
            + (configuration.page.enabled ? [configuration.page.tlsCertificateFile] : [])
        return ([configuration.fabric.tlsCertificateFile] + own).filter { !$0.isEmpty }
            .map { CertificateFile(path: $0, isAuthority: false) }
            + [configuration.fabric.caFile].filter { !$0.isEmpty }.map { CertificateFile(path: $0, isAuthority: true) }
    }

    private func end(of file: CertificateFile) throws -> Timestamp {
        let ends = Certificates.ends(pem: try BoundedFile.read(file.path, sizeMax: 4 << 20))
        guard let end = file.isAuthority ? ends.max() : ends.min() else {
            throw Failure(
                .failed, "\(file.path) contains no certificate",
                hint: "use PEM format, which begins with -----BEGIN CERTIFICATE-----")
        }
        return Timestamp(seconds: end)
    }
}
