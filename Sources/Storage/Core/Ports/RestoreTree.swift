/// Writes a restored tree below one folder. Nothing outside that folder is ever touched, whatever the names or the
/// symbolic links restored before: every name is opened relative to its parent without following links.
///
/// Nothing appears under its final name before it is whole, but an empty file for a moment where the file system can name
/// nothing else without the risk of replacing it. Existing entries are refused with `.exists` unless the tree overwrites; an
/// existing directory is entered in either case. A name that the file system takes for another one that is there (`README` for
/// `readme`) is refused with `.exists` always. Notes tell what an entry was to have and could not be given.
package protocol RestoreTree: Sendable {
    var overwrites: Bool { get }
    /// Makes or enters a directory; `.base` is the folder itself.
    /// - Parameter isReset: its attributes will be set, so it may be opened to its owner until then.
    func makeDirectory(_ path: TreePath, isReset: Bool) async throws(TreeError) -> DirectoryOrigin
    /// What lies where something is to be restored; `nil` when nothing does.
    func look(at path: TreePath) async throws(TreeError) -> FoundEntry?
    /// What an interrupted restore left of the large file that was to come to `path`, locked against other restores.
    func part(of path: TreePath) async -> (any SourceFile)?
    func makeSymlink(_ path: TreePath, target: [UInt8], attributes: EntryAttributes) async throws(TreeError) -> [String]
    /// Makes a FIFO, a socket's name or a device; the last is for root alone.
    func makeSpecial(
        _ path: TreePath, _ special: SpecialFile, attributes: EntryAttributes
    ) async throws(TreeError) -> [String]
    /// Links `path` to the file restored at `original`; where the file system knows no links, copies it.
    func makeHardLink(_ path: TreePath, to original: TreePath) async throws(TreeError) -> [String]
    /// Starts a file under a temporary name. Parents must exist.
    /// - Parameters:
    ///   - size: how large it will be: what is written of a large file is kept for the next restore.
    ///   - part: what `part(of:)` gave, to go on with it; without, what may be left is thrown away.
    func makeFile(
        _ path: TreePath, size: Int64, continuing part: (any SourceFile)?
    ) async throws(TreeError) -> any RestoreFile
    /// Small files at once, in order; the same as `makeFile`, `write`, `finish` for each.
    func makeFiles(_ files: [SmallFile]) async -> [Result<[String], TreeError>]
    /// Sets the attributes of a file whose content is right.
    func setAttributes(_ attributes: EntryAttributes, of path: TreePath) async throws(TreeError) -> [String]
    /// Of a database whose file is as it was saved: what programs wrote beside it since would be read with it. A tree that overwrites gives that
    /// another name. Notes tell what lay there.
    func setAsideLogs(of path: TreePath) async -> [String]
    /// After everything in a directory: sets its attributes, if there are any to set, and removes what interrupted restores left
    /// in it, unless it was made by this one.
    func finishDirectory(
        _ path: TreePath, origin: DirectoryOrigin, attributes: EntryAttributes?
    ) async throws(TreeError) -> [String]
    /// Makes everything restored so far durable.
    func sync() async throws(TreeError)
}

/// How a directory came to be there.
package enum DirectoryOrigin: String, Codable, Sendable {
    /// This restore made it: nothing else is in it.
    case made
    /// A restore that was interrupted made it, and did not finish it.
    case unfinished
    /// It is somebody's.
    case found
}

/// What lies where something is to be restored.
package struct FoundEntry: Sendable {
    package let kind: SourceEntry.Kind
    package let attributes: EntryAttributes
    package let size: Int64
    /// Under how many names the file is there.
    package let links: Int
    /// The content of a regular file.
    package let file: (any SourceFile)?

    package init(_ entry: SourceEntry, file: (any SourceFile)?) {
        kind = entry.kind
        attributes = entry.attributes
        size = entry.stamp.size
        links = Int(entry.stamp.links)
        self.file = file
    }
}

package struct SmallFile: Sendable {
    package let path: TreePath
    package let content: [UInt8]
    package let attributes: EntryAttributes
    package init(path: TreePath, content: [UInt8], attributes: EntryAttributes) {
        self.path = path
        self.content = content
        self.attributes = attributes
    }
}

/// Where a file is restored to before it comes to its place: whoever restores it wants to look at it first. Gone when released.
package protocol RestoreScratch: Sendable {
    var tree: any RestoreTree { get }
    /// Where an entry of the tree lies on this machine.
    func place(of path: TreePath) -> SystemPath
    /// Gives a file of the tree its place. Throws `.exists` when something is there and may not be replaced.
    func publish(_ path: TreePath) async throws(TreeError) -> [String]
}

/// A file being restored. Released without `finish`, it leaves nothing, or what `isKept` says.
package protocol RestoreFile: Sendable {
    /// What was written stays for the next restore when this one does not finish.
    var isKept: Bool { get }
    /// Holes between writes stay holes. A failure may be reported only by a later write, or by `finish`.
    func write(_ bytes: [UInt8], from start: Int, count: Int, at offset: Int64) async throws(TreeError)
    /// Sets size and attributes, then gives the file its name. Returns notes on what the system did not permit.
    func finish(size: Int64, attributes: EntryAttributes) async throws(TreeError) -> [String]
}
