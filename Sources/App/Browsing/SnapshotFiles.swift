import Glibc
import QuloudCore
import QuloudMount
import QuloudOwner
import QuloudPresentation
import QuloudServices
import QuloudSystem
import Synchronization

/// All snapshots as folders: of each set, and in it one for each snapshot.
package final class SnapshotFiles: MountedTree {
    /// What a path of the mount means.
    private enum Meaning {
        /// A folder of the mount's own, with these names in it.
        case folder([String], modified: Int64)
        case latest(String, modified: Int64)
        case inside(SnapshotReport, RawText)
    }
    private struct Key: Hashable {
        let snapshot: String
        let path: [UInt8]
    }
    private struct State {
        /// What was listed lately: whoever lists a folder asks for each of its entries next.
        var entries: [Key: MountedEntry] = [:]
        var names = MountNames()
        var readAt: ContinuousClock.Instant?
        /// Snapshots whose hard links could not be counted.
        var uncounted: Set<String> = []
        /// Snapshots whose caveats have been looked up.
        var opened: Set<String> = []
    }

    private let node: any OperationRunner
    /// Told when the node could not answer.
    private let complain: @Sendable (Failure) -> Void
    private let warn: Emit
    private let state = Mutex(State())

    private static let keptMax = 20_000
    private static let slash = UInt8(ascii: "/")

    package init(
        _ node: any OperationRunner, warn: @escaping Emit = { _ in }, complain: @escaping @Sendable (Failure) -> Void
    ) {
        self.node = node
        self.complain = complain
        self.warn = warn
    }

    package func entry(at path: [UInt8]) async throws(Errno) -> MountedEntry {
        switch try await meaning(of: path) {
        case .folder(_, let modified): return MountedEntry(own: path, mode: S_IFDIR | 0o555, modified: modified)
        case .latest(let name, let modified):
            var entry = MountedEntry(own: path, mode: S_IFLNK | 0o777, modified: modified)
            (entry.target, entry.size) = (Array(name.utf8), Int64(name.utf8.count))
            return entry
        case .inside(let snapshot, let inside):
            if inside == "/" { return MountedEntry(own: path, mode: S_IFDIR | 0o555, modified: snapshot.createdAt) }
            let key = Key(snapshot: snapshot.id, path: Array(inside.bytes.dropFirst()))
            if let known = state.withLock({ $0.entries[key] }) { return known }
            guard let status = try await statuses(.entry, at: inside, in: snapshot).first else {
                throw Errno(ENOENT, "look")
            }
            return MountedEntry(status, in: snapshot.id)
        }
    }

    package func names(in path: [UInt8], _ take: ([[UInt8]]) -> Void) async throws(Errno) {
        switch try await meaning(of: path) {
        case .folder(let names, _): take(names.map { Array($0.utf8) })
        case .latest: throw Errno(ENOTDIR, "list")
        case .inside(let snapshot, let folder):
            var last: RawText?
            repeat {
                let names = try await statuses(.children(after: last), at: folder, in: snapshot)
                    .map { Array($0.entry.path.name) }
                take(names)
                last = names.count == EntryStatusRequest.pageSize ? names.last.map { RawText(bytes: $0) } : nil
            } while last != nil
        }
    }

    package func read(_ path: [UInt8], at offset: Int64, count: Int) async throws(Errno) -> [UInt8] {
        do throws(Errno) {
            guard case .inside(let snapshot, let file) = try await meaning(of: path) else {
                throw Errno(EISDIR, "read")
            }
            return Array(try await ask(ReadRequest(snapshot: snapshot.id, path: file, offset: offset, count: count)))
        } catch {
            // The file was there when it was opened, so its snapshot has been forgotten since.
            throw error.code == ENOENT ? Errno(ESTALE, "read") : error
        }
    }

    // MARK: Paths

    private func meaning(of path: [UInt8]) async throws(Errno) -> Meaning {
        let parts = path.split(separator: Self.slash, maxSplits: 2)
        let names = parts.prefix(2).map { String(decoding: $0, as: UTF8.self) }
        let folders = try await folders()
        guard let set = names.first else {
            return .folder(folders.keys.sorted(), modified: folders.values.map(\.modified).max() ?? 0)
        }
        guard let folder = folders[set] else { throw Errno(ENOENT, "look") }
        guard names.count > 1 else {
            return .folder(folder.snapshots.keys.sorted() + [MountNames.latest], modified: folder.modified)
        }
        if parts.count == 2, names[1] == MountNames.latest { return .latest(folder.newest, modified: folder.modified) }
        guard let snapshot = folder.snapshots[names[1]] else { throw Errno(ENOENT, "look") }
        return .inside(snapshot, RawText(bytes: [Self.slash] + parts.dropFirst(2).joined()))
    }

    /// Asked for again after a few seconds: backups go on.
    private func folders() async throws(Errno) -> [String: MountNames.Folder] {
        let known = state.withLock { state in
            state.readAt.map { $0.duration(to: .now) < .seconds(5) } == true ? state.names.folders : nil
        }
        if let known { return known }
        let askedAt = ContinuousClock.now
        let all = try await ask(SnapshotsRequest())
        return state.withLock { state in
            // An answer that was overtaken by another must not move `latest` back.
            if state.readAt.map({ $0 < askedAt }) ?? true {
                state.names.show(all)
                state.readAt = .now
            }
            return state.names.folders
        }
    }

    // MARK: Entries

    private func statuses(
        _ scope: EntryStatusRequest.Scope, at path: RawText, in snapshot: SnapshotReport
    ) async throws(Errno) -> [EntryStatus] {
        let block = try await ask(EntryStatusRequest(snapshot: snapshot.id, path: path, scope: scope))
        await warnOnce(about: snapshot)
        let page: [EntryStatus]
        do { page = try EntryStatus.decode(block.bytes) } catch { throw explained(error) }
        let isUncounted = state.withLock { state in
            if state.entries.count + page.count > Self.keptMax { state.entries = [:] }
            for status in page {
                let key = Key(snapshot: snapshot.id, path: status.entry.path.bytes)
                state.entries[key] = MountedEntry(status, in: snapshot.id)
            }
            return page.contains { $0.links == 0 } && state.uncounted.insert(snapshot.id).inserted
        }
        if isUncounted {
            complain(
                Failure(
                    .partly,
                    "cannot count the hard links in snapshot \(snapshot.id.prefix(8)): "
                        + "part of its manifest is unreadable, so its files show a link count of 1",
                    hint: "\(Wording.connectAll), then run `quloud audit`"))
        }
        return page
    }

    /// A file system has no way to say that a snapshot is faulty, so the command does when it is first entered.
    private func warnOnce(about snapshot: SnapshotReport) async {
        guard state.withLock({ $0.opened.insert(snapshot.id).inserted }) else { return }
        let found = try? await node.perform(LookRequest(snapshot: snapshot.id, path: "/")) { _ in }
        for line in [found?.caveats].compactMap(\.self).lines {
            warn(.note(NoteReport(isWarning: true, subject: "snapshot \(snapshot.id.prefix(12))", text: line)))
        }
    }

    private func ask<Wanted: Operation>(_ operation: Wanted) async throws(Errno) -> Wanted.Report {
        do { return try await node.perform(operation) { _ in } } catch { throw explained(error) }
    }

    private func explained(_ error: any Error) -> Errno {
        let failure = Failure(explaining: error)
        if failure.kind == .notFound { return Errno(ENOENT, "look") }
        complain(failure)
        return Errno(EIO, "ask the node")
    }
}
