import QuloudCore
import QuloudPresentation
import QuloudServices

/// What the web UI needs from the machine besides operations: the configuration file, keys and folders.
package protocol Administration: Sendable {
    func settings() async throws -> SettingsReport
    /// Validates, saves and applies the change. One that restarts the web server is applied shortly after this returns.
    /// - Parameter revision: of the file that the change was based on.
    func apply(_ change: SettingsChange, to revision: String) async throws -> SettingsReport
    /// Has the node reload the file as it is.
    func reload() async
    /// What the change would make repair upload, in words; nil for nothing.
    func uploads(after change: SettingsChange, storedBytes: Int64) async throws -> String?
    /// The retention policy of a set as it is, and as the change would make it. Nothing is saved.
    func retention(of set: String, after change: SettingsChange) async throws -> (old: KeepRule, new: KeepRule)
    /// The set that the change adds or edits, as it would be. Nothing is saved.
    func set(_ name: String, after change: SettingsChange) async throws -> BackupSet
    func phrase() async throws -> PhraseReport
    func sheet(for owner: OwnerStatus) async throws -> BlankSheet
    /// The words of a phrase as a user has typed it.
    func words(in text: String) -> [String]
    func folder(at path: String) async throws -> FolderReport
    /// The real paths of the configuration file and the node's own folders.
    func ownPlaces() async throws -> [SystemPath]
    /// `path` with the symbolic links resolved in as much of it as exists.
    func resolve(_ path: SystemPath) async -> SystemPath
    var helper: any RestoreHelper { get }
    /// The folder that restores go to when the node may write nowhere else.
    func staging() async throws -> StagingReport
    func clearStaging() async throws
    func disks() async -> [DiskReport]
    func pluggedDisks() async -> [PluggedDisk]
    /// - Returns: warnings.
    func add(_ store: SetupRequest.Store, named name: String) async throws -> [String]
    var stores: any StoreAdministration { get }
    /// - Returns: the folder that has the data now.
    func moveFriendsData(to disk: String, progress: @escaping @Sendable (Int64, Int64) -> Void) async throws -> String
    /// Leaves the node's own network, which must have no other members, for a friend's.
    /// - Returns: the name of its host.
    func join(invitation: String) async throws -> String
    /// Tries a dump of the schema, and saves the password if that works.
    /// - Parameter password: nil tries the saved one.
    func connect(toDatabase url: String, password: String?) async throws
}

/// Values by key, as words of a command line: one for each element of a list. None stands for the default.
package typealias SettingValues = [String: [String]]

package enum SettingsChange: Sendable, Equatable {
    case values(SettingValues)
    case addSet(String, SettingValues)
    case editSet(String, SettingValues)
    case removeSet(String)
    /// `secret` is a token, which the node keeps in a file of its own.
    case addChannel(String, SettingValues, secret: String?)
    /// Without a `secret`, the channel keeps the one that it has.
    case editChannel(String, SettingValues, secret: String?)
    case removeChannel(String)
}

/// The part of the configuration that the web UI can change.
package struct SettingsReport: Encodable, Sendable {
    package struct Section: Encodable, Sendable {
        package let name: String
        package let values: SettingValues
        /// It runs shell commands, which only the file shows and changes.
        package let hasCommands: Bool

        package init(name: String, values: SettingValues, hasCommands: Bool) {
            (self.name, self.values, self.hasCommands) = (name, values, hasCommands)
        }
    }

    package var file = ""
    /// Changes whenever the file does.
    package var revision = ""
    package var values: SettingValues = [:]
    /// Keys for which a variable of the node's environment overrides the file.
    package var overridden: [String] = []
    package var sets: [Section] = []
    package var channels: [Section] = []
    package var warnings: [String] = []
    /// The node is reloading after a change.
    package var isApplying = false
    /// Why the last change could not be applied.
    package var problem: String?
    /// A folder that the node can restore into.
    package var restoreFolder = ""
    /// The user that restored files will belong to; nil if they get their own owners back.
    package var restoreUser: String?
    /// The folders in which the restore helper may write; nil where there is none.
    package var helperFolders: [RawText]?
    /// The user as whom the node runs.
    package var user = ""
    /// The folder with the friends' data; nil if it is in a bucket.
    package var friendsFolder: String?

    package init() {}
}

/// A folder of the node's machine.
package struct FolderReport: Encodable, Sendable {
    package var path: String
    /// The names of the folders in it.
    package var folders: [String] = []
    /// Folders beyond the limit of the list, or whose names are not UTF-8.
    package var unlisted = 0
    /// The node may create files here.
    package var isWritable = false

    package init(path: String) { self.path = path }
}

/// The recovery phrase, and what else goes on its sheet.
package struct PhraseReport: Encodable, Sendable {
    package let words: [String]
    package let host: String
    /// The steps of a recovery, in a browser and with commands.
    package let steps: [String]
    package let commands: String
    package let qr: [String]

    package init(words: [String], host: String, instructions: RecoveryInstructions) {
        (self.words, self.host, steps, commands) = (words, host, instructions.browserSteps, instructions.text)
        qr = QRCode(words.joined(separator: " "))?.rows ?? []
    }
}
