import QuloudCore
import QuloudServices
import QuloudSystem

/// A file of a snapshot as it was, or a folder as a tar archive: read from the node piece by piece, and handed on as it comes.
package struct SnapshotDump: Sendable {
    /// Takes the next bytes, and returns when there is room for more.
    package typealias Take = ([UInt8]) async throws -> Void

    private let node: any OperationRunner
    private let snapshot: String
    /// The file or folder that was asked for.
    package let top: EntryReport

    /// - Throws: `Failure` when it is neither a file nor a folder, or not there.
    package init(_ request: LookRequest, of node: any OperationRunner) async throws {
        let found = try await node.perform(request) { _ in }
        guard [.file, .directory].contains(found.entry.kind) else {
            throw Failure(
                .usage, "\(found.entry.path) is neither a file nor a folder",
                hint: found.entry.target.map { "it is a link to \($0)" } ?? "quloud restore brings it back")
        }
        (self.node, snapshot, top) = (node, found.snapshot, found.entry)
    }

    package var isArchive: Bool { top.kind == .directory }

    package func write(_ take: Take) async throws {
        guard isArchive else { return try await content(of: top, take) }
        do {
            let tar = try TarStream()
            try await add(top, to: tar, take)
            var last: RawText?
            repeat {
                let request = FolderRequest(snapshot: snapshot, path: top.path, isDeep: true, after: last)
                let page = try await node.perform(request) { _ in }
                for entry in page { try await add(entry, to: tar, take) }
                last = page.count == FolderRequest.pageSize ? page.last?.path : nil
            } while last != nil
            try tar.finish()
            try await take(tar.take())
        } catch let error as Errno {
            throw Failure(
                .failed, "cannot write the archive: \(error.message)", hint: "what was written is not complete")
        }
    }

    private func content(of entry: EntryReport, _ take: Take) async throws {
        var offset: Int64 = 0
        while offset < entry.size {
            let request = ReadRequest(
                snapshot: snapshot, path: entry.path, offset: offset, count: ReadRequest.countMax)
            let bytes = Array(try await node.perform(request) { _ in })
            guard !bytes.isEmpty else {
                throw Failure(.failed, "\(entry.path) ended before its end", hint: "run quloud audit, and try again")
            }
            try await take(bytes)
            offset += Int64(bytes.count)
        }
    }

    private func add(_ entry: EntryReport, to tar: TarStream, _ take: Take) async throws {
        guard let kind = kind(of: entry) else {
            // A name of a file that is not in the archive by itself; or a socket, which no archive has.
            guard entry.kind == .hardLink else { return }
            let file = try await node.perform(LookRequest(snapshot: snapshot, path: entry.path)) { _ in }
            return try await add(file.entry, to: tar, take)
        }
        var header = TarStream.Entry(path: name(entry.path), kind: kind)
        header.mode = UInt32(truncatingIfNeeded: entry.mode)
        (header.user, header.group, header.modified) = (Int64(entry.user), Int64(entry.group), entry.modified)
        try tar.begin(header)
        if case .file = kind {
            try await content(of: entry) { bytes in
                try tar.write(bytes)
                try await take(tar.take())
            }
        }
        try await take(tar.take())
    }

    private func kind(of entry: EntryReport) -> TarStream.Entry.Kind? {
        let device = (entry.device ?? "").split(separator: ":").compactMap { UInt32($0) }
        let target = entry.target?.bytes ?? []
        return switch entry.kind {
        case .file: .file(size: entry.size)
        case .directory: .directory
        case .symlink: .symlink(target: target)
        case .hardLink:
            SystemPath(target).isAt(orBelow: top.path.bytes) ? .hardLink(to: name(RawText(bytes: target))) : nil
        case .fifo: .fifo
        case .socket: nil
        case .characterDevice: .characterDevice(major: device.first ?? 0, minor: device.last ?? 0)
        case .blockDevice: .blockDevice(major: device.first ?? 0, minor: device.last ?? 0)
        }
    }

    /// Paths begin with the name of the folder that was asked for.
    private func name(_ path: RawText) -> [UInt8] {
        Array(path.bytes.dropFirst((top.path.bytes.lastIndex(of: UInt8(ascii: "/")) ?? -1) + 1))
    }
}
