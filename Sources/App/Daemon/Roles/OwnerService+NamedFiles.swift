import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension OwnerService {
    /// Has the next catalog head take along the files that the configuration names, as they are now.
    func proposeFiles(of configuration: Configuration) async {
        let files = configuration.namedFiles.filter(\.isSaved)
        let excludeFiles = files.filter { $0.name.kind == .excludes }.map(\.path)
        let secrets = await DataDirectory.files.run { Self.read(files.filter { $0.name.kind != .excludes }) }
        do { try await propose(secrets: secrets, excludeFiles: excludeFiles) } catch {
            logger.tellFailure(of: "saving tokens and exclude files", error)
        }
    }

    private static func read(_ files: [NamedFile]) -> [SavedFiles.Name: [UInt8]?] {
        var secrets: [SavedFiles.Name: [UInt8]?] = [:]
        for file in files {
            do {
                secrets.updateValue(try BoundedFile.readSecret(file.path), forKey: file.name)
            } catch {
                // No setting names a password, so a login without a file has none.
                if file.setting == nil, error.reason == .system(ENOENT) { continue }
                secrets.updateValue(nil, forKey: file.name)
            }
        }
        return secrets
    }
}
