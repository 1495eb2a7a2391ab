import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudJobs
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSharing
import QuloudStores
import QuloudSystem
import QuloudWorker

extension JobExtension: WiredExtension {
    static let needs = [ComponentName.sharing]

    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside others: ExtensionList)
        throws -> Self
    {
        let trustee = try others.required(SharingExtension.self).trustee
        return Self(
            Equipment(
                configuration, directory: environment.directory, keys: environment.keys, trustee: trustee,
                logger: environment.logger))
    }
}

extension JobExtension.Equipment {
    fileprivate init(
        _ configuration: Configuration, directory: DataDirectory, keys: NodeKeys, trustee: Trustee?, logger: Logger
    ) {
        self.init(
            keys, time: SystemTime(), credentials: SoftwareCredentials(),
            orders: FileDeedStore(directory.orders, of: "job order"),
            note: logger.noting
        ) { try await SQLiteOwnerCatalog.inMemory() }
        authorities = { [files = configuration.attestation.caFiles] in
            try await OwnerKeyFile.pool.run { try files.flatMap(Self.certificates) }
        }
        self.trustee = trustee.map {
            JobTrustee(
                keys, $0, releases: FileDeedStore(directory.releases, of: "job record"), time: SystemTime(),
                entropy: SystemEntropy(),
                note: logger.noting)
        }
        let (worker, search) = (configuration.worker, configuration.search)
        let (runtime, threads) =
            worker.runtime.isEmpty ? (search.runtime, search.threads) : (worker.runtime, worker.threads)
        if !runtime.isEmpty {
            sandbox = LlamaSandbox(runtime: runtime, threads: threads, cache: directory.models) {
                try await SQLiteTextIndex.open(at: nil)
            }
        }
        if !worker.runtime.isEmpty {
            attester = TPMTools(worker.tpm, enrolment: directory.enrolment, worker.endorsement)
        }
    }

    private static func certificates(in file: String) throws -> [UInt8] {
        let pem = TextFile.utf8(try BoundedFile.read(file, sizeMax: 16 << 20))
        guard !Certificates.ends(pem: pem).isEmpty else {
            throw Failure(
                .usage, "\(file) in [attestation] ca_files has no certificate in PEM",
                hint: "each BEGIN and END needs a line of its own; convert DER with `openssl x509 -inform der -in FILE`"
            )
        }
        return pem + [UInt8(ascii: "\n")]
    }
}

extension Configuration.Worker {
    var endorsement: Endorsement {
        Endorsement(certificateFile: endorsementCertificateFile, passwordFile: endorsementPasswordFile)
    }
}
