import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudSharing

/// Keeps each version of a table as a pinned snapshot of one file, `/quloud-tables/NAME/ID`, and shares that.
///
/// Each version has its own path, so that a smaller table does not look like a folder that has shrunk.
struct SnapshotTables: TableFiles {
    /// Of their own, so that readers of the default vault do not get them.
    private static let vault = "quloud-tables"

    let node: NodeServices
    let emit: Emit

    private func folder(of table: String) -> [UInt8] { Array("\(Snapshot.tablesFolder)\(table)/".utf8) }

    /// Names the table's shares. Names are cut to 64 bytes, and a table's may be as long, so its hash is part of it.
    private func recipient(of table: String) -> String {
        "evaluators of table \(table.folded.plain(sizeMax: 32)) (\(SHA256.hash(parts: table.folded).hex.prefix(8)))"
    }

    func store(_ table: String, next: @escaping @Sendable () async throws -> [UInt8]?) async throws
        -> (version: String, isProtected: Bool)
    {
        let (path, stream) = (folder(of: table) + RandomSource.bytes32().hex.prefix(12).utf8, PartStream(next))
        let tree = OneFileTree(at: path, now: try node.owner().context.time.now) { _, count throws(TreeError) in
            try await stream.read(count)
        }
        var backup = BackupRequest(paths: [], forcesReading: true, vault: Self.vault)
        backup.tags = ["table"]
        do {
            let report = try await backup.run(onFileAt: path, of: tree, isPinned: true, in: node, emit: emit)
            return (report.snapshot, report.isProtected)
        } catch {
            throw await stream.failure ?? error
        }
    }

    func share(_ version: String, of table: String) async throws -> (id: String, code: Blob) {
        guard try await node.owner().context.catalog.snapshots().contains(where: { $0.id.description == version })
        else {
            throw Failure(
                .notFound, "the snapshot of table \(table) was forgotten",
                hint: "run `quloud undelete \(version.prefix(12))`, or put the table again")
        }
        var request = ShareRequest(snapshot: version, paths: [])
        request.recipient = recipient(of: table)
        let made = try await request.run(in: node, emit: emit)
        return (made.share.id, try ShareCode(words: made.words ?? []).secret.logged)
    }

    func isShared(_ id: String) async throws -> Bool {
        try await node.owner().context.catalog.shares().contains { $0.record.id == id }
    }

    func remove(_ table: String, keeping version: String?) async throws -> Int {
        let catalog = try node.owner().context.catalog
        let old = try await catalog.snapshots().filter { snapshot in
            snapshot.notes.tags.contains("table") && snapshot.id.description != version
                && snapshot.roots.allSatisfy { snapshot.base.appending($0).starts(with: folder(of: table)) }
        }
        // A share outlives a snapshot that was forgotten by hand.
        let shares = try await catalog.shares().map(\.record).filter { share in
            old.contains { $0.id == share.snapshot }
                || share.name == recipient(of: table) && share.snapshot.description != version
        }
        for share in shares { _ = try await EndShareRequest(share: share.id).run(in: node, emit: emit) }
        guard !old.isEmpty else { return shares.count }
        let ids = old.map(\.id.description)
        _ = try await PinRequest(snapshots: ids, isPinned: false).run(in: node, emit: emit)
        _ = try await ForgetRequest(snapshots: ids).run(in: node, emit: emit)
        return old.count
    }

    func open(_ code: Blob) async throws -> Read {
        guard let code = ShareCode(SecretBytes(copying: code.bytes)) else { throw ShareError.unknown }
        let context = try node.owner().context
        let share = try ReadShare(context.with(context.policy.overLinks), code, over: await node.openCatalog())
        let (snapshot, browser) = (try await share.find(), share.browser())
        guard let path = snapshot.roots.first else { throw ShareError.empty }
        return { try await browser.read(path, in: snapshot, at: Int64($0.offset), count: $0.count) }
    }
}

/// Turns parts of any size into reads of a given size.
private actor PartStream {
    private let next: @Sendable () async throws -> [UInt8]?
    private var rest: ArraySlice<UInt8> = []
    /// Says more than the backup's own error, which only knows that its input ended.
    private(set) var failure: (any Error)?

    init(_ next: @escaping @Sendable () async throws -> [UInt8]?) { self.next = next }

    func read(_ count: Int) async throws(TreeError) -> [UInt8] {
        do {
            while rest.count < count, let part = try await next() { rest = (Array(rest) + part)[...] }
        } catch {
            failure = error
            throw TreeError(.failed, Failure(explaining: error).message)
        }
        defer { rest = rest.dropFirst(count) }
        return Array(rest.prefix(count))
    }
}
