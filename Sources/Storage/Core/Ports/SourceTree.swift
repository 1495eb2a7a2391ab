package struct TreeError: Error, Codable, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: String, Codable, Sendable {
        case vanished, denied, changed, exists, full, failed
        /// The process that does the writing is gone.
        case unreachable
    }
    package let kind: Kind
    /// The operation and what the system says; the path is added by whoever reports it.
    package let description: String
    package init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    package static let taken = TreeError(
        .exists, "already exists and differs; skipped (use --overwrite to replace it)")
    /// `README` beside `readme`, where the file system cannot have both.
    package static let collides = TreeError(
        .exists, "create: the name collides with an existing one on this case-insensitive file system")
    package static let isChanged = TreeError(.changed, "read: the file changed while it was being read")
}

/// Reads the owner's folders. Never follows a symbolic link below a root, never changes an access time where the system
/// lets it, and reports rather than hangs on what it cannot read.
package protocol SourceTree: Sendable {
    /// The absolute path, free of links, of what somebody named.
    func resolve(_ path: [UInt8]) async throws(TreeError) -> SystemPath
    /// The same of something that may be gone by now: as much of it as is there is resolved.
    func resolvePresent(_ path: [UInt8]) async -> SystemPath
    /// The entry at `path` itself.
    func entry(at path: SystemPath) async throws(TreeError) -> SourceEntry
    /// The names in a directory, in order of their bytes. Touches none of what they name.
    func names(in directory: SystemPath) async throws(TreeError) -> DirectoryNames
    /// What these names of a directory stand for, in the order asked for; each fails for itself.
    func entries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>]
    /// The whole content of small regular files in `directory`, in the order asked for; to its end where the file system
    /// gives no size. A file whose stamp differs from the one given, before or after reading, or that holds less or much
    /// more than its size says, is `.changed`.
    func read(_ files: [SourceEntry], in directory: SystemPath) async -> [Result<[UInt8], TreeError>]
    /// Opens a regular file for reading. Throws `.changed` when it is no longer a regular file.
    func open(_ path: SystemPath) async throws(TreeError) -> any AttributedSourceFile
    /// The file system that holds `path`.
    func volume(at path: SystemPath) async throws(TreeError) -> SourceVolume
    /// Every folder at which a file system is mounted.
    func mountPoints() async -> Set<SystemPath>
}

package struct DirectoryNames: Sendable, Equatable {
    package struct Name: Sendable, Equatable {
        package let bytes: [UInt8]
        /// nil where the file system does not tell without a look at it.
        package let isDirectory: Bool?

        package init(_ bytes: [UInt8], isDirectory: Bool?) {
            self.bytes = bytes
            self.isDirectory = isDirectory
        }
    }

    package let names: NameList
    /// Why there may be more.
    package let failure: TreeError?

    package init(_ names: NameList, failure: TreeError? = nil) {
        self.names = names
        self.failure = failure
    }

    package init(_ names: [Name], failure: TreeError? = nil) { self.init(NameList(names), failure: failure) }
}

/// An open file of the owner's. Closed when released.
package protocol SourceFile: Sendable {
    /// As it was when opened.
    var stamp: FileStamp { get }
    /// Where data lies: holes are left out. Ascending and disjoint; `0 ..< size` where the file system does not tell.
    func dataRanges() async throws(TreeError) -> [Range<Int64>]
    /// The bytes of `head`, then at most `count` from `offset`; none of these at the end of the file.
    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8]
    /// The stamp now: differs from `stamp` when the file changed while it was read.
    func currentStamp() async throws(TreeError) -> FileStamp
}

/// An open file of a source tree.
package protocol AttributedSourceFile: SourceFile {
    /// Its attributes now, and what could not be read of them. They belong to `stamp` if `currentStamp` is the same later.
    func attributes() async throws(TreeError) -> (EntryAttributes, note: String?)
}

extension SourceFile {
    package func read(at offset: Int64, count: Int) async throws(TreeError) -> [UInt8] {
        try await read(at: offset, count: count, behind: [])
    }
}

extension TreeError: ExplainedError {
    package var failure: Failure {
        Failure(.failed, description, hint: "check the path, its permissions and the free space on the disk")
    }
}

extension TreeError {
    /// For a path that was named for a backup. Snapshots record its text, by which readers recognise it.
    package static let noSuchPath = TreeError(.vanished, "no such file or folder")
}
