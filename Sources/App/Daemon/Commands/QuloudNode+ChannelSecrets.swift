import QuloudConfiguration
import QuloudFiles

extension QuloudNode {
    /// Keeps the token or the secret URL of a notification channel in the data directory.
    /// - Returns: the file.
    package static func save(
        secret: String, isURL: Bool, ofChannel name: String, in configuration: Configuration
    ) throws -> String {
        let directory = configuration.directory
        try directory.requireNode()
        let file = isURL ? directory.urlFile(ofChannel: name) : directory.secretFile(ofChannel: name)
        try KeyFile.write(Array((secret + "\n").utf8), to: Array(file.utf8), replacing: true)
        return file
    }
}
