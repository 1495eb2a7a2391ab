import QuloudCore

/// One file in memory, as the source of a backup.
struct ObjectTree: SourceTree, AttributedSourceFile {
    private let path: SystemPath
    private let content: [UInt8]
    private let entry: SourceEntry

    init(_ content: [UInt8], at path: SystemPath, now: Timestamp) {
        (self.path, self.content) = (path, content)
        let (seconds, rest) = (now.seconds, UInt32(clamping: now.milliseconds % 1000 * 1_000_000))
        entry = SourceEntry(
            name: Array(path.split(separator: UInt8(ascii: "/")).last ?? []), kind: .file,
            attributes: EntryAttributes(
                mode: 0o600, user: 0, group: 0, modifiedSeconds: seconds, modifiedNanoseconds: rest),
            stamp: FileStamp(
                device: 0, inode: 0, size: Int64(content.count), modifiedSeconds: seconds, modifiedNanoseconds: rest,
                changedSeconds: seconds, changedNanoseconds: rest, links: 1))
    }

    func resolve(_ path: [UInt8]) -> SystemPath { path }
    func resolvePresent(_ path: [UInt8]) -> SystemPath { path }
    func volume(at path: SystemPath) -> SourceVolume { .unknown }
    func names(in directory: SystemPath) -> DirectoryNames { DirectoryNames([.init(entry.name, isDirectory: false)]) }
    func open(_ path: SystemPath) -> any AttributedSourceFile { self }

    func entry(at path: SystemPath) throws(TreeError) -> SourceEntry {
        if path == self.path { return entry }
        // A snapshot also records the folders above its root.
        let slash = UInt8(ascii: "/")
        let parts = path.split(separator: slash)
        guard self.path.split(separator: slash).starts(with: parts) else {
            throw TreeError(.vanished, "no such file or folder")
        }
        var attributes = entry.attributes
        attributes.mode = 0o700
        return SourceEntry(name: Array(parts.last ?? []), kind: .directory, attributes: attributes, stamp: entry.stamp)
    }

    func entries(_ names: [[UInt8]], in directory: SystemPath) -> [Result<SourceEntry, TreeError>] {
        names.map { _ in .success(entry) }
    }

    func read(_ files: [SourceEntry], in directory: SystemPath) -> [Result<[UInt8], TreeError>] {
        files.map { _ in .success(content) }
    }

    var stamp: FileStamp { entry.stamp }
    func currentStamp() -> FileStamp { entry.stamp }
    func attributes() -> (EntryAttributes, note: String?) { (entry.attributes, nil) }
    func dataRanges() -> [Range<Int64>] { [0..<entry.stamp.size] }

    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) -> [UInt8] {
        Array(head) + content.dropFirst(Int(offset)).prefix(count)
    }
}
