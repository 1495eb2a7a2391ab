import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudS3
import QuloudServices
import QuloudSystem

/// The bucket that `[holder] store` names.
struct ConfiguredBucket: Sendable {
    let settings: S3Settings
    let readLimit: Int64?
    private let credentialsFile: String

    /// Nil for a holder on disk.
    init?(_ holder: Configuration.Holder) {
        guard let address = BucketAddress(holder.store), let endpoint = S3Endpoint(holder.s3Endpoint) else {
            return nil
        }
        settings = S3Settings(address: address, endpoint: endpoint, region: holder.s3Region)
        readLimit = holder.s3ReadLimit > 0 ? Int64(holder.s3ReadLimit) : nil
        credentialsFile = holder.s3CredentialsFile
    }

    var place: String { "\(settings.address) at \(settings.endpoint)" }

    func medium(_ edit: (inout S3Settings) -> Void = { _ in }) -> S3Medium {
        var settings = settings
        edit(&settings)
        return S3Medium(settings, credentialsFile: credentialsFile)
    }

    func status(_ reads: MonthlyReads, storedBytes: Int64) -> BucketStatus {
        BucketStatus(
            address: "\(settings.address)", endpoint: "\(settings.endpoint)", reads: reads, limit: readLimit,
            storedBytes: storedBytes)
    }

    /// For `quloud doctor`: reads and lists, but writes nothing.
    func examine(_ directory: DataDirectory) async -> Finding {
        let medium = medium { ($0.attemptsMax, $0.stallSeconds) = (2, 10) }
        do {
            _ = try await medium.identity()
            let node = try directory.nodeKeys().id
            let expected = try StoreOpening(directory: directory, blobs: place).note()
            guard let id = try await medium.findStore(of: node, expecting: expected) else {
                guard let expected else {
                    return Finding(.good, "store", "none yet; the node creates one in \(place) when it starts")
                }
                return Finding(
                    .note, "store", "\(place) is empty, but this node already has store \(expected.short)",
                    hint: "if that store has chunks, \(StorePlace.howToMove)")
            }
            _ = try await medium.blobs.packs(after: nil, limit: 1)
            return Finding(.good, "store", "\(place) contains the expected store (\(id.short))")
        } catch {
            return Finding(.attention, "store", Self.explain(error), hint: "see docs/larger-networks.md")
        }
    }

    /// One line with the cause and the remedy. The hints of `BlobStoreError` are about disks.
    static func explain(_ error: any Error) -> String {
        if let error = error as? BlobStoreError { return error.description }
        let failure = Failure(explaining: error)
        return failure.message + (failure.hint.map { "; " + $0 } ?? "")
    }
}
