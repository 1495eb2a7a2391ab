import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

extension QuloudNode {
    package static func restoreHelper(of configuration: Configuration) -> any RestoreHelper {
        configuration.directory.helper(isDaemon: false)
    }

    /// Deletes what a restore has replaced. The helper does not do that for anybody, so it takes root where one is installed.
    package static func discardRestore(_ id: String, of configuration: Configuration) async throws {
        try await DataDirectory.files.run { try configuration.directory.helperState.discard(id) }
    }

    package static func save(password: String, for source: DumpSource, in configuration: Configuration) throws {
        try DumpPrograms(configuration.directory).save(password: password, for: source)
    }
}
