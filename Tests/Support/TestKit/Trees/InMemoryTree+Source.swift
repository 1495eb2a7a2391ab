package import QuloudCore
import Synchronization

extension InMemoryTree: SourceTree {
    /// Links are not followed: nobody names one here.
    package func resolve(_ path: [UInt8]) async throws(TreeError) -> SystemPath {
        let path = SystemPath.normalised(path)
        do { _ = try await entry(at: path) } catch { throw error.kind == .vanished ? .noSuchPath : error }
        return path
    }

    package func resolvePresent(_ path: [UInt8]) async -> SystemPath { .normalised(path) }

    /// Any file may state a wrong size here, and mounts have no identity.
    package func volume(at path: SystemPath) async throws(TreeError) -> SourceVolume {
        guard state.withLock({ $0.omittedSubvolumes.contains(path) }) else { return .unknown }
        return SourceVolume(identity: nil, isImage: false, hasTrueSizes: false, hasSubvolumes: true)
    }

    package func mountPoints() async -> Set<SystemPath> {
        state.withLock { state in
            Set(state.names.keys.filter { state.inode(at: $0)?.device != state.inode(at: Self.parent(of: $0))?.device })
        }
    }

    package func entry(at path: SystemPath) async throws(TreeError) -> SourceEntry {
        try look(path).get()
    }

    package func names(in directory: SystemPath) async throws(TreeError) -> DirectoryNames {
        let listed = state.withLock { state -> Result<DirectoryNames, TreeError> in
            state.touched.insert(directory)
            guard let inode = state.inode(at: directory) else {
                return .failure(TreeError(.vanished, "list: no such entry"))
            }
            guard inode.kind == .directory else { return .failure(TreeError(.changed, "list: not a directory")) }
            guard !inode.isDenied else { return .failure(TreeError(.denied, "list: permission denied")) }
            let prefix = directory + [UInt8(ascii: "/")]
            let inside = state.names.keys.filter { path in
                path.count > prefix.count && path.starts(with: prefix)
                    && !path.dropFirst(prefix.count).contains(UInt8(ascii: "/"))
            }
            let names = inside.sorted { $0.lexicographicallyPrecedes($1) }.map { path in
                let isDirectory = state.tellsKinds ? state.inode(at: path)?.kind == .directory : nil
                return DirectoryNames.Name(Self.name(of: path), isDirectory: isDirectory)
            }
            return .success(DirectoryNames(names))
        }
        return try listed.get()
    }

    package func entries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>] {
        let found = names.map { look(directory + [UInt8(ascii: "/")] + $0) }
        state.withLock(\.afterLook)(directory)
        return found
    }

    private func look(_ path: SystemPath) -> Result<SourceEntry, TreeError> {
        state.withLock { state in
            state.touched.insert(path)
            if let error = state.broken[path] { return .failure(error) }
            return state.entry(at: path).map { .success($0) } ?? .failure(TreeError(.vanished, "look: no such entry"))
        }
    }

    package func read(_ files: [SourceEntry], in directory: SystemPath) async -> [Result<[UInt8], TreeError>] {
        var contents: [Result<[UInt8], TreeError>] = []
        for file in files {
            do throws(TreeError) {
                let opened = try await open(directory + [UInt8(ascii: "/")] + file.name)
                guard opened.stamp == file.stamp else { throw TreeError(.changed, "read: changed") }
                let size = Int(file.stamp.size)
                let content = try await opened.read(at: 0, count: size == 0 ? 1 << 16 : size)
                guard size == 0 ? content.count < 1 << 16 : content.count == size else {
                    throw TreeError(.changed, "read: changed")
                }
                guard try await opened.currentStamp() == file.stamp else { throw TreeError(.changed, "read: changed") }
                contents.append(.success(content))
            } catch {
                contents.append(.failure(error))
            }
        }
        return contents
    }

    package func open(_ path: SystemPath) async throws(TreeError) -> any AttributedSourceFile {
        let (number, inode) = state.withLock { state in
            state.touched.insert(path)
            return (state.names[path], state.inode(at: path))
        }
        guard let number, let inode else { throw TreeError(.vanished, "open: no such entry") }
        guard !inode.isDenied else { throw TreeError(.denied, "open: permission denied") }
        guard inode.kind == .file else { throw TreeError(.changed, "open: not a regular file") }
        return OpenInMemoryFile(tree: self, path: path, number: number, opened: inode)
    }
}

extension InMemoryTree.State {
    func inode(at path: SystemPath) -> InMemoryTree.Inode? { names[path].flatMap { inodes[$0] } }

    func entry(at path: SystemPath) -> SourceEntry? {
        guard let number = names[path], let inode = inodes[number] else { return nil }
        let kind: SourceEntry.Kind =
            switch inode.kind {
            case .directory: .directory
            case .file: .file
            case .symlink(let target): .symlink(target: target)
            case .special(let special): .special(special)
            case .unknown: .unknown
            }
        return SourceEntry(
            name: InMemoryTree.name(of: path), kind: kind, attributes: inode.attributes,
            stamp: inode.stamp(number: omittedSubvolumes.contains(path) ? 2 : number))
    }
}

extension InMemoryTree.Inode {
    func stamp(number: UInt64) -> FileStamp {
        FileStamp(
            device: device, inode: number, size: statedSize ?? Int64(content.count),
            modifiedSeconds: attributes.modifiedSeconds,
            modifiedNanoseconds: attributes.modifiedNanoseconds, changedSeconds: changedSeconds,
            changedNanoseconds: 1, links: links)
    }
}

/// A file that stays readable when its name is gone, as on Linux.
private struct OpenInMemoryFile: AttributedSourceFile {
    let tree: InMemoryTree
    let path: SystemPath
    let number: UInt64
    let opened: InMemoryTree.Inode

    var stamp: FileStamp { opened.stamp(number: number) }
    private var current: InMemoryTree.Inode { tree.state.withLock { $0.inodes[number] } ?? opened }

    func attributes() async throws(TreeError) -> (EntryAttributes, note: String?) { (current.attributes, nil) }

    func dataRanges() async throws(TreeError) -> [Range<Int64>] {
        let now = current
        let size = now.statedSize ?? Int64(now.content.count)
        return now.ranges ?? (size == 0 ? [] : [0..<size])
    }

    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8] {
        tree.state.withLock(\.beforeRead)(path, offset)
        let now = current
        guard !now.isDenied else { throw TreeError(.denied, "read: permission denied") }
        guard offset < now.content.count else { return Array(head) }
        return Array(head) + now.content[Int(offset)..<min(Int(offset) + count, now.content.count)]
    }

    func currentStamp() async throws(TreeError) -> FileStamp { current.stamp(number: number) }
}

extension SourceTree {
    /// All entries of a directory, of those that can be looked at.
    package func list(_ directory: SystemPath) async throws(TreeError) -> [SourceEntry] {
        let names = try await names(in: directory).names.map(\.bytes)
        return try await entries(names, in: directory).compactMap { try? $0.get() }
    }
}
