import Glibc
import QuloudCore
import QuloudSystem

/// The owner's folders on this machine's file systems.
///
/// Paths must be free of symbolic links from the top, as `resolve` returns them and as `list` leads from there; a link
/// anywhere in a path is `.changed`. No call waits for ever: see `SourceCalls`.
package final class FileSourceTree: SourceTree {
    private let calls: SourceCalls

    /// - Parameters:
    ///   - width: calls to the file system at the same time.
    ///   - timeout: how long one of them may go without progress.
    package init(width: Int = 4, timeout: Duration = .seconds(120)) {
        calls = SourceCalls(width: width, timeout: timeout)
    }

    package func resolve(_ path: [UInt8]) async throws(TreeError) -> SystemPath {
        do {
            return try await calls.run { call in try RealPath.resolve(path) { try call.touch($0) } }
        } catch {
            throw error.kind == .vanished ? TreeError.noSuchPath : error
        }
    }

    package func resolvePresent(_ path: [UInt8]) async -> SystemPath {
        let resolved = try? await calls.run { call -> [UInt8] in
            let slash = UInt8(ascii: "/")
            var present = path[...]
            while true {
                if let resolved = try? RealPath.resolve(Array(present), touch: { try call.touch($0) }) {
                    return resolved + [slash] + path[present.endIndex...]
                }
                while present.last == slash { present.removeLast() }
                guard let last = present.lastIndex(of: slash) else { return path }
                present = present[...last]
            }
        }
        return .normalised(resolved ?? path)
    }

    package func entry(at path: SystemPath) async throws(TreeError) -> SourceEntry {
        try await calls.run { call in
            try call.touch(path)
            guard !path.isEmpty else {
                return try SourceEntries.entry([UInt8(ascii: ".")], in: Self.openDirectory(path), as: [])
            }
            let (parent, name) = path.parentAndName
            // The folder itself need not be readable.
            return try SourceEntries.entry(name, in: Self.openDirectory(parent, FileDescriptor.pathOnly))
        }
    }

    package func names(in directory: SystemPath) async throws(TreeError) -> DirectoryNames {
        try await calls.run { call in
            try call.touch(directory)
            var sorter = NameSorter()
            let failure = try Self.openDirectory(directory).list { name in
                call.noteProgress()
                sorter.add(DirectoryNames.Name(name.bytes, isDirectory: name.isDirectory))
            }
            return DirectoryNames(sorter.sorted(), failure: failure.map(TreeError.init))
        }
    }

    package func entries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>] {
        try await calls.each(names, in: directory, name: { $0 }) { name, folder, _ in
            try SourceEntries.entry(name, in: folder)
        }
    }

    package func read(_ files: [SourceEntry], in directory: SystemPath) async -> [Result<[UInt8], TreeError>] {
        do {
            return try await calls.each(files, in: directory, name: { $0.name }) { entry, folder, call in
                let file = try folder.openForReading(entry.name)
                return try call.using(file, of: file) { try Self.content(of: entry, in: file) }
            }
        } catch {
            return files.map { _ in .failure(error) }
        }
    }

    package func open(_ path: SystemPath) async throws(TreeError) -> any AttributedSourceFile {
        try await calls.run { [calls] call -> FileSourceFile in
            try call.touch(path)
            do {
                let file = try FileDescriptor.openForReading(withoutLinks: path.forSystem)
                let status = try call.using(file, of: file) { try file.status() }
                guard status.kind == .file else { throw Errno(ENOTDIR, "open") }
                file.adviseSequential()
                return FileSourceFile(file, at: path, stamp: status.stamp, calls: calls)
            } catch let error as Errno where error.code == ENOTDIR {
                throw TreeError(.changed, "open: no longer a regular file")
            }
        }
    }

    package func volume(at path: SystemPath) async throws(TreeError) -> SourceVolume {
        try await calls.run { call in
            try call.touch(path)
            let file = try FileDescriptor.openForReading(withoutLinks: path.forSystem, FileDescriptor.pathOnly)
            return try SourceVolume(of: file, at: path)
        }
    }

    package func mountPoints() async -> Set<SystemPath> {
        // An automounter's mount point stays while its file system is away.
        (try? await calls.run { _ in Set(MountTable.read().filter { $0.type != "autofs" }.map(\.folder)) }) ?? []
    }

    static func openDirectory(_ path: SystemPath, _ flags: Int32 = 0) throws(Errno) -> FileDescriptor {
        try FileDescriptor.openForReading(withoutLinks: path.forSystem, O_DIRECTORY | flags)
    }

    /// Bytes of a file without a size that are taken at once.
    private static let unsizedMax = 64 << 10

    private static func content(of entry: SourceEntry, in file: FileDescriptor) throws -> [UInt8] {
        let before = try file.status()
        guard before.kind == .file, before.stamp == entry.stamp else { throw TreeError.isChanged }
        let size = Int(entry.stamp.size)
        // Some file systems give every file the size 0, and what is in it only to those who read.
        let bytes = try file.read(at: 0, count: size == 0 ? Self.unsizedMax : size)
        let after = try file.status()
        guard after.stamp == entry.stamp, size == 0 ? bytes.count < Self.unsizedMax : bytes.count == size else {
            throw TreeError.isChanged
        }
        return bytes
    }
}

/// An open file of the owner's.
private final class FileSourceFile: AttributedSourceFile {
    let stamp: FileStamp
    private let file: FileDescriptor
    private let path: SystemPath
    private let calls: SourceCalls

    init(_ file: FileDescriptor, at path: SystemPath, stamp: FileStamp, calls: SourceCalls) {
        self.file = file
        self.path = path
        self.stamp = stamp
        self.calls = calls
    }

    deinit { calls.close(file) }

    func attributes() async throws(TreeError) -> (EntryAttributes, note: String?) {
        try await run { try SourceEntries.attributes(of: $0) }
    }

    func dataRanges() async throws(TreeError) -> [Range<Int64>] {
        try await run { [stamp] in try $0.dataRanges(size: stamp.size) }
    }

    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8] {
        try await run { try $0.read(at: offset, count: count, behind: head) }
    }

    func currentStamp() async throws(TreeError) -> FileStamp { try await run { try $0.status().stamp } }

    private func run<Value: Sendable>(
        _ body: @escaping @Sendable (FileDescriptor) throws -> Value
    ) async throws(TreeError) -> Value {
        try await calls.run { [self] call in
            try call.touch(path)
            return try call.using(file, of: self) { try body(file) }
        }
    }
}
