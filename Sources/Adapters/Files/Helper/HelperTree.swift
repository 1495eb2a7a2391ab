import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// A restore's target, written by the helper. This process reads what is there by itself.
final class HelperTree: UndoableTree {
    let id: String
    let overwrites: Bool
    private let connection: HelperConnection
    private let target: TreePath
    private let isNew: Bool
    private let reader: FileRestoreTree
    /// Of the target folder, if root does the writing.
    private let host: EntryAttributes?

    init(_ plan: UndoablePlan, over connection: HelperConnection) async throws(TreeError) {
        let target = try RawText(bytes: plan.target.forSystem).absolutePath()
        let tops = plan.tops.map { RawText(bytes: $0.forSystem) }
        let id = try await connection.ask(.begin(title: plan.title, overwrites: plan.overwrites, tops: tops)).id ?? ""
        var (folder, isNew) = (TreePath.base, false)
        let plain = EntryAttributes(
            mode: 0o755, user: EntryAttributes.anybody, group: EntryAttributes.anybody,
            modifiedSeconds: SystemTime().now.seconds, modifiedNanoseconds: 0)
        for name in target.names {
            folder = folder.appending(Array(name)) ?? folder
            isNew =
                try await connection.ask(.makeDirectory(path: RawText(absolute: folder), isReset: false)).origin
                == .made
            if isNew {
                try await connection.ask(
                    .finishDirectory(path: RawText(absolute: folder), attributes: HelperAttributes(plain)))
            }
        }
        let reader = try FileRestoreTree(root: [], overwrite: false)
        host = connection.user == 0 ? (try? await reader.look(at: target))?.attributes : nil
        self.reader = reader
        (self.id, overwrites, self.connection, self.target, self.isNew) = (
            id, plan.overwrites, connection, target, isNew
        )
    }

    var hasRefused: Bool { connection.hasRefused.load(ordering: .relaxed) }

    private func text(_ path: TreePath) -> RawText {
        RawText(bytes: SystemPath().appending(target).appending(path).forSystem)
    }

    /// Files from another owner's share go to the owner of the target.
    private func owned(_ attributes: EntryAttributes) -> HelperAttributes {
        guard attributes.user == EntryAttributes.anybody, let host, host.user != 0 else {
            return HelperAttributes(attributes)
        }
        var given = attributes
        (given.user, given.group) = (host.user, host.group)
        return HelperAttributes(given)
    }

    private func notes(_ request: HelperRequest, payload: [UInt8] = []) async throws(TreeError) -> [String] {
        try await connection.ask(request, payload: payload[...]).notes ?? []
    }

    func expect(_ records: [ManifestRecord]) async throws(TreeError) {
        let entries = records.compactMap { record -> RestoreJournal.Expected? in
            switch record {
            case .directory(let path, _): .init(path: text(path), isFolder: true, modified: nil)
            case .hardLink(let path, _): .init(path: text(path), isFolder: false, modified: nil)
            case .file(let path, let saved, _, _), .symlink(let path, let saved, _), .special(let path, let saved, _):
                .init(path: text(path), isFolder: false, modified: saved.modifiedSeconds)
            case .more: nil
            }
        }
        if !entries.isEmpty { try await connection.ask(.expect(entries: entries)) }
    }

    func makeDirectory(_ path: TreePath, isReset: Bool) async throws(TreeError) -> DirectoryOrigin {
        guard path != .base else { return isNew ? .made : .found }
        return try await connection.ask(.makeDirectory(path: text(path), isReset: isReset)).origin ?? .found
    }

    /// A container may not see the folder that the helper has made.
    func look(at path: TreePath) async throws(TreeError) -> FoundEntry? {
        do { return try await reader.look(at: text(path).absolutePath()) } catch  where error.kind == .vanished {
            return nil
        }
    }

    func part(of path: TreePath) async -> (any SourceFile)? {
        guard let name = RestoreNames.part(of: Array(path.name)), let part = path.parent.appending(name),
            let found = try? await look(at: part), found.attributes.mode == RestoreLeftover.unfinishedMode,
            found.attributes.user == connection.user, found.links == 1
        else { return nil }
        return found.file
    }

    func makeSymlink(_ path: TreePath, target: [UInt8], attributes: EntryAttributes) async throws(TreeError) -> [String]
    {
        if try await isThere(.symlink(target: target), attributes, at: path) { return [] }
        return try await notes(
            .makeSymlink(path: text(path), target: RawText(bytes: target), attributes: owned(attributes)))
    }

    func makeSpecial(_ path: TreePath, _ special: SpecialFile, attributes: EntryAttributes) async throws(TreeError)
        -> [String]
    {
        if try await isThere(.special(special), attributes, at: path) { return [] }
        if let number = special.number {
            return try await notes(
                .makeDevice(
                    path: text(path), isBlock: special == .blockDevice(number), major: number.major,
                    minor: number.minor, attributes: owned(attributes)))
        }
        return try await notes(.makeSpecial(path: text(path), isFIFO: special == .fifo, attributes: owned(attributes)))
    }

    private func isThere(_ kind: SourceEntry.Kind, _ attributes: EntryAttributes, at path: TreePath)
        async throws(TreeError) -> Bool
    {
        guard let found = try await look(at: path), found.kind == kind else { return false }
        if case .symlink = kind { return found.attributes.differences(from: attributes, isLink: true).isEmpty }
        return found.attributes.differences(from: attributes).isEmpty
    }

    func makeHardLink(_ path: TreePath, to original: TreePath) async throws(TreeError) -> [String] {
        try await notes(.makeHardLink(path: text(path), original: text(original)))
    }

    func makeFile(_ path: TreePath, size: Int64, continuing part: (any SourceFile)?) async throws(TreeError)
        -> any RestoreFile
    {
        let reply = try await connection.ask(.beginFile(path: text(path), size: size, continues: part != nil))
        return File(tree: self, isKept: reply.isKept == true)
    }

    func makeFiles(_ files: [SmallFile]) async -> [Result<[String], TreeError>] {
        var results: [Result<[String], TreeError>] = []
        for file in files {
            let request = HelperRequest.makeFile(path: text(file.path), attributes: owned(file.attributes))
            do { results.append(.success(try await notes(request, payload: file.content))) } catch {
                results.append(.failure(error))
            }
        }
        return results
    }

    func setAttributes(_ attributes: EntryAttributes, of path: TreePath) async throws(TreeError) -> [String] {
        try await notes(.setAttributes(path: text(path), attributes: owned(attributes)))
    }

    func setAsideLogs(of path: TreePath) async -> [String] {
        do { return try await notes(.setAsideLogs(path: text(path))) } catch {
            return ["cannot move its logs aside, which SQLite would apply to it: \(error)"]
        }
    }

    func finishDirectory(_ path: TreePath, origin: DirectoryOrigin, attributes: EntryAttributes?)
        async throws(TreeError) -> [String]
    {
        try await notes(.finishDirectory(path: text(path), attributes: attributes.map(owned)))
    }

    func setAside(_ path: TreePath) async throws(TreeError) { try await connection.ask(.setAside(path: text(path))) }

    func sync() async throws(TreeError) { try await connection.ask(.sync) }

    func close() async { _ = try? await connection.ask(.close) }

    /// A restore writes one large file at a time.
    private struct File: RestoreFile {
        let tree: HelperTree
        let isKept: Bool

        func write(_ bytes: [UInt8], from start: Int, count: Int, at offset: Int64) async throws(TreeError) {
            try await tree.connection.ask(.write(offset: offset), payload: bytes[start..<start + count])
        }

        func finish(size: Int64, attributes: EntryAttributes) async throws(TreeError) -> [String] {
            try await tree.notes(.finishFile(size: size, attributes: tree.owned(attributes)))
        }
    }
}
