import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudS3
import QuloudSystem

extension S3Medium {
    /// The medium of an own bucket, or of a bucket node.
    /// - Parameters:
    ///   - given: instead of the content of the file.
    ///   - remedy: for a file that cannot be read.
    convenience init(
        _ settings: S3Settings, asOf: Timestamp? = nil, credentialsFile: String, given: [UInt8]? = nil,
        remedy: String? = nil
    ) {
        self.init(settings, asOf: asOf, time: SystemTime()) { () async throws(BlobStoreError) in
            do {
                let bytes = try await DataDirectory.files.run { try given ?? BoundedFile.readSecret(credentialsFile) }
                return try S3Credentials(file: bytes)
            } catch let problem as S3Credentials.Problem {
                let text = "cannot use the credentials in \(credentialsFile): \(problem)"
                throw BlobStoreError(.absent, text, cause: .refused)
            } catch {
                let text = remedy.map { "\(error); \($0)" } ?? ConfiguredBucket.explain(error)
                throw BlobStoreError(.absent, text, cause: .refused)
            }
        }
    }
}
