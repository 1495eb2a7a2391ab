import FoundationEssentials
import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudSystem

/// A file of a snapshot as it was, or a folder as an archive: read from the node piece by piece, and handed on as it comes.
package struct SnapshotDump: Sendable {
    /// Takes the next bytes, and returns when there is room for more.
    package typealias Take = ([UInt8]) async throws -> Void

    private let node: any OperationRunner
    /// The full id: a selector such as "latest" is resolved only once.
    package let snapshot: String
    /// The file or folder that was asked for.
    package let top: EntryReport
    package let caveats: SnapshotCaveats

    /// - Throws: `Failure` when it is neither a file nor a folder, or not there.
    package init(_ request: LookRequest, of node: any OperationRunner, emit: @escaping Emit = { _ in }) async throws {
        let found = try await node.perform(request, emit: emit)
        guard [.file, .directory].contains(found.entry.kind) else {
            throw Failure(
                .usage, "\(found.entry.path) is not a regular file or a folder",
                hint: found.entry.target.map { "it is a symbolic link to \($0); give the path of the target instead" }
                    ?? "use `quloud restore` to restore it")
        }
        self.init(found, of: node)
    }

    package init(_ found: LookReport, of node: any OperationRunner) {
        (self.node, snapshot, top) = (node, found.snapshot, found.entry)
        var caveats = found.caveats ?? SnapshotCaveats()
        // A file that is there is whole, whatever else its folder lacks.
        if found.entry.kind != .directory { caveats.shrunk.removeAll { $0.isLossOfFiles } }
        self.caveats = caveats
    }

    package var isArchive: Bool { top.kind == .directory }

    /// Throws if the content is known to be lost or out of reach, or if its first bytes cannot be fetched. Once a
    /// response has begun, a failure can only cut it short.
    /// - Parameter runner: asks instead of the node that the content is read from.
    package func requireContent(_ range: Range<Int64>? = nil, through runner: any OperationRunner) async throws {
        try await requireKnownContent(range, through: runner)
        if isArchive {
            _ = try await runner.perform(ContentsRequest(snapshot: snapshot, path: top.path, from: nil)) { _ in }
        } else {
            let first = ReadRequest(snapshot: snapshot, path: top.path, offset: range?.lowerBound ?? 0, count: 1)
            _ = try await runner.perform(first) { _ in }
        }
    }

    func requireKnownContent(_ range: Range<Int64>? = nil, through runner: any OperationRunner) async throws {
        _ = try await runner.perform(ContentCheckRequest(snapshot: snapshot, path: top.path, range: range)) { _ in }
    }

    /// - Returns: how many entries were left out, which the format cannot represent.
    @discardableResult
    package func write(as format: ArchiveFormat = .tar, _ take: Take) async throws -> Int {
        guard isArchive else {
            try await writeFile(take)
            return 0
        }
        do { return try await writeArchive(format, take) } catch let error as Errno {
            throw Failure(
                .failed, "cannot write the archive: \(error.message)", hint: "discard the incomplete archive")
        }
    }

    private func writeFile(_ take: Take) async throws {
        var written: Int64 = 0
        func fillHole(upTo end: Int64) async throws {
            while written < end {
                let count = min(end - written, 1 << 20)
                try await take([UInt8](repeating: 0, count: Int(count)))
                written += count
            }
        }
        var position: ContentsPage.Position?
        repeat {
            let page = try await page(from: position)
            for case .data(let offset, let bytes) in page.items {
                try await fillHole(upTo: offset)
                try await take(Array(bytes))
                written += Int64(bytes.count)
            }
            position = page.next
        } while position != nil
        try await fillHole(upTo: top.size)
    }

    private func writeArchive(_ format: ArchiveFormat, _ take: Take) async throws -> Int {
        let name = top.path.bytes.split(separator: UInt8(ascii: "/")).last ?? []
        var archive = try FolderArchive(format, named: Array(name))
        try await write(into: &archive, take)
        try await archive.finish(take)
        return archive.omitted
    }

    /// A part of a file in the same snapshot.
    package func write(_ range: Range<Int64>, of path: RawText, _ take: Take) async throws {
        for offset in stride(from: range.lowerBound, to: range.upperBound, by: ReadRequest.countMax) {
            let count = Int(min(range.upperBound - offset, Int64(ReadRequest.countMax)))
            let request = ReadRequest(snapshot: snapshot, path: path, offset: offset, count: count)
            let bytes = Array(try await node.perform(request) { _ in })
            guard bytes.count == count else { throw Failure(.failed, "\(path) ends before its recorded size") }
            try await take(bytes)
        }
    }

    func write(into archive: inout FolderArchive, _ take: Take) async throws {
        var position: ContentsPage.Position?
        repeat {
            let page: ContentsPage
            do {
                page = try await self.page(from: position)
                try await archive.add(page, of: self, take)
            } catch {
                await archive.breakOff(take)
                throw error
            }
            position = page.next
            if !archive.wantsContent { position?.offset = nil }
        } while position != nil
    }

    private func page(from position: ContentsPage.Position?) async throws -> ContentsPage {
        let request = ContentsRequest(snapshot: snapshot, path: top.path, from: position)
        return try ContentsPage(encoded: try await node.perform(request) { _ in }.bytes)
    }
}
