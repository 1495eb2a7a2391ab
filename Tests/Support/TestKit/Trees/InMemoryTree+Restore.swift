package import QuloudCore
import Synchronization

extension InMemoryTree {
    /// Restores into `folder`, which is made if it is missing.
    /// - Parameter foldsCase: names that differ in upper and lower case only are the same.
    package func restoring(
        into folder: String, overwrite: Bool = false, foldsCase: Bool = false
    ) -> InMemoryRestoreTree {
        let isNew = state.withLock { $0.inode(at: Self.path(folder)) == nil }
        makeDirectory(folder)
        return InMemoryRestoreTree(
            tree: self, base: Self.path(folder), overwrites: overwrite, foldsCase: foldsCase, isNew: isNew)
    }
}

package struct InMemoryRestoreTree: RestoreTree {
    let tree: InMemoryTree
    let base: SystemPath
    package let overwrites: Bool
    let foldsCase: Bool
    let isNew: Bool

    static let unfinished: UInt16 = 0o5700
    /// From this size on, what was written is kept.
    package static let partSizeMin: Int64 = 64 << 10

    private func system(_ path: TreePath) -> SystemPath {
        path.bytes.isEmpty ? base : base + [UInt8(ascii: "/")] + path.bytes
    }

    private func kind(at path: SystemPath) -> InMemoryTree.Kind? { tree.state.withLock { $0.inode(at: path)?.kind } }

    /// The place for a new entry: its parent is a directory, nothing lies there that may not be replaced.
    private func place(_ path: TreePath) throws(TreeError) -> SystemPath {
        let system = system(path)
        guard kind(at: InMemoryTree.parent(of: system)) == .directory else {
            throw TreeError(.failed, "make: its folder is not there")
        }
        try refuseOther(system)
        guard let there = kind(at: system) else { return system }
        guard overwrites, there != .directory else { throw .taken }
        return system
    }

    /// What the name is in other letters.
    private func refuseOther(_ path: SystemPath) throws(TreeError) {
        guard foldsCase, kind(at: path) == nil else { return }
        let folded = String(decoding: path, as: UTF8.self).lowercased()
        let isThere = tree.state.withLock { state in
            state.names.keys.contains { String(decoding: $0, as: UTF8.self).lowercased() == folded }
        }
        if isThere { throw .collides }
    }

    package func makeDirectory(_ path: TreePath, isReset: Bool) async throws(TreeError) -> DirectoryOrigin {
        if path == .base { return isNew ? .made : .found }
        let there = tree.state.withLock { $0.inode(at: self.system(path)) }
        if let there, there.kind == .directory {
            return there.attributes.mode == Self.unfinished ? .unfinished : .found
        }
        let system = try place(path)
        tree.remove(system)
        var attributes = InMemoryTree.plain
        attributes.mode = Self.unfinished
        tree.makeDirectory(system, attributes)
        return .made
    }

    package func look(at path: TreePath) async throws(TreeError) -> FoundEntry? {
        try refuseOther(system(path))
        guard let entry = try? await tree.entry(at: system(path)) else { return nil }
        return FoundEntry(entry, file: entry.kind == .file ? try? await tree.open(system(path)) : nil)
    }

    package func part(of path: TreePath) async -> (any SourceFile)? {
        tree.parts.withLock { $0.removeValue(forKey: system(path)) }
    }

    package func setAttributes(_ attributes: EntryAttributes, of path: TreePath) async throws(TreeError) -> [String] {
        tree.set(attributes, at: system(path))
        return []
    }

    package func setAsideLogs(of path: TreePath) async -> [String] {
        let log = system(path) + Array("-wal".utf8)
        guard let inode = tree.state.withLock({ $0.inode(at: log) }) else { return [] }
        if overwrites {
            tree.remove(log)
            tree.put(log + Array(".before-restore".utf8), inode)
        }
        return ["a log"]
    }

    package func makeSymlink(
        _ path: TreePath, target: [UInt8], attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        let system = try place(path)
        tree.remove(system)
        tree.put(system, InMemoryTree.Inode(kind: .symlink(target), attributes: attributes, changedSeconds: 0))
        return []
    }

    package func makeSpecial(
        _ path: TreePath, _ special: SpecialFile, attributes: EntryAttributes
    ) async throws(TreeError) -> [String] {
        let system = try place(path)
        tree.remove(system)
        tree.put(system, InMemoryTree.Inode(kind: .special(special), attributes: attributes, changedSeconds: 0))
        return []
    }

    @discardableResult
    package func makeHardLink(_ path: TreePath, to original: TreePath) async throws(TreeError) -> [String] {
        guard kind(at: self.system(original)) == .file else { throw TreeError(.failed, "link: no such file") }
        let isSame = tree.state.withLock { state in
            state.names[self.system(path)].map { $0 == state.names[self.system(original)] } ?? false
        }
        if isSame { return [] }
        let system = try place(path)
        tree.remove(system)
        tree.link(system, to: self.system(original))
        return []
    }

    package func makeFile(
        _ path: TreePath, size: Int64, continuing part: (any SourceFile)?
    ) async throws(TreeError) -> any RestoreFile {
        InMemoryRestoreFile(
            tree: tree, path: try place(path), part: part as? InMemoryPart, isKept: size >= Self.partSizeMin)
    }

    package func makeFiles(_ files: [SmallFile]) async -> [Result<[String], TreeError>] {
        var results: [Result<[String], TreeError>] = []
        for file in files {
            do throws(TreeError) {
                let made = try await makeFile(file.path, size: Int64(file.content.count), continuing: nil)
                try await made.write(file.content, from: 0, count: file.content.count, at: 0)
                let size = Int64(file.content.count)
                results.append(.success(try await made.finish(size: size, attributes: file.attributes)))
            } catch {
                results.append(.failure(error))
            }
        }
        return results
    }

    package func finishDirectory(
        _ path: TreePath, origin: DirectoryOrigin, attributes: EntryAttributes?
    ) async throws(TreeError) -> [String] {
        guard kind(at: system(path)) == .directory else { throw TreeError(.failed, "finish: no such folder") }
        if let attributes { tree.makeDirectory(system(path), attributes) }
        return []
    }

    package func sync() async throws(TreeError) {}
}

/// What is left of a file that was not finished.
struct InMemoryPart: SourceFile {
    var content: [UInt8] = []
    var ranges: [Range<Int64>] = []

    var stamp: FileStamp {
        FileStamp(
            device: 1, inode: 0, size: Int64(content.count), modifiedSeconds: 0, modifiedNanoseconds: 0,
            changedSeconds: 0, changedNanoseconds: 0, links: 1)
    }
    func dataRanges() async throws(TreeError) -> [Range<Int64>] { ranges.sorted { $0.lowerBound < $1.lowerBound } }
    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8] {
        guard offset < content.count else { return Array(head) }
        return Array(head) + content[Int(offset)..<min(Int(offset) + count, content.count)]
    }
    func currentStamp() async throws(TreeError) -> FileStamp { stamp }
}

/// Has no name before it is finished.
private final class InMemoryRestoreFile: RestoreFile {
    private let tree: InMemoryTree
    private let path: SystemPath
    let isKept: Bool
    private let written: Mutex<InMemoryPart>
    private let isFinished = Atomic(false)

    init(tree: InMemoryTree, path: SystemPath, part: InMemoryPart?, isKept: Bool) {
        self.tree = tree
        self.path = path
        self.isKept = isKept
        written = Mutex(part ?? InMemoryPart())
    }

    deinit {
        guard isKept, !isFinished.load(ordering: .relaxed) else { return }
        let part = written.withLock { $0 }
        tree.parts.withLock { $0[path] = part }
    }

    func write(_ bytes: [UInt8], from start: Int, count: Int, at offset: Int64) async throws(TreeError) {
        guard count > 0 else { return }
        written.withLock { written in
            let end = Int(offset) + count
            if written.content.count < end {
                written.content += [UInt8](repeating: 0, count: end - written.content.count)
            }
            written.content.replaceSubrange(Int(offset)..<end, with: bytes[start..<start + count])
            written.ranges.append(offset..<offset + Int64(count))
        }
    }

    func finish(size: Int64, attributes: EntryAttributes) async throws(TreeError) -> [String] {
        isFinished.store(true, ordering: .relaxed)
        let part = written.withLock { $0 }
        var inode = InMemoryTree.Inode(kind: .file, attributes: attributes, changedSeconds: 0)
        inode.content = Array(
            (part.content + [UInt8](repeating: 0, count: max(0, Int(size) - part.content.count))).prefix(Int(size)))
        let data = Self.joined(part.ranges).map { $0.clamped(to: 0..<size) }.filter { !$0.isEmpty }
        inode.ranges = data == [0..<size] || size == 0 ? nil : data
        tree.remove(path)
        tree.put(path, inode)
        return []
    }

    /// In order, with neighbours made one.
    private static func joined(_ ranges: [Range<Int64>]) -> [Range<Int64>] {
        var joined: [Range<Int64>] = []
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = joined.last, last.upperBound >= range.lowerBound {
                joined[joined.count - 1] = last.lowerBound..<max(last.upperBound, range.upperBound)
            } else {
                joined.append(range)
            }
        }
        return joined
    }
}
