import QuloudCore
import QuloudOwner

/// `quloud export`: stores chunks on a removable disk instead of uploading them.
package struct ExportRequest: Operation {
    package static let name = "export"
    package static let fabricNeed = FabricNeed.always

    /// Absolute. The disk's holder is in it already. Nil only checks that this node can export.
    package var folder: RawText?
    /// Made first, onto the disk.
    package var backups: [BackupRequest]

    package init(folder: RawText?, backups: [BackupRequest]) { (self.folder, self.backups) = (folder, backups) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ExportReport {
        let owner = try node.owner()
        try owner.requireRight()
        try owner.requireNetwork(for: "export")
        for name in backups.compactMap(\.set) {
            let set = try owner.sets.named(name)
            try owner.requireMembers(set.reach, of: set.name, to: "export it")
        }
        guard let folder else {
            for backup in backups where backup.set == nil { try await requireAny(of: backup.paths, in: owner) }
            return ExportReport(backups: [], chunks: 0, bytes: 0, missing: 0, chunksBelowQuorum: 0)
        }
        let (disk, close) = try await node.openDisk(folder) { emit(OperationEvent($0)) }
        do {
            let report = try await disk.filling(from: owner.context) { context in
                var exporting = owner
                exporting.context = context
                return try await fill(disk, in: node.with(exporting), emit: emit)
            }
            await close()
            try await owner.finishExport(to: disk, emit: emit)
            return report
        } catch {
            await close()
            try? await owner.finishExport(to: disk, emit: emit)
            throw error
        }
    }

    /// A backup goes on without some of its paths, but not without all.
    private func requireAny(of paths: [RawText], in owner: OwnerService) async throws {
        var problems: [String] = []
        for path in paths {
            do {
                _ = try await owner.tree.resolve(path.bytes)
                return
            } catch {
                problems.append("\(path.text): \(error)")
            }
        }
        guard let first = problems.first else { return }
        throw Failure(
            .failed, "cannot back up \(first)", hint: "check the path, or name a set; `quloud sets` lists them")
    }

    private func fill(_ disk: ExportDisk, in node: NodeServices, emit: @escaping Emit) async throws -> ExportReport {
        var made: [BackupReport] = []
        for backup in backups { made.append(try await backup.run(in: node, emit: emit)) }
        let catalog = try node.owner().context.catalog
        if try await disk.missing(from: catalog) > 0 { _ = try await HealRequest().run(in: node, emit: emit) }
        let usage = try await disk.usage()
        return ExportReport(
            backups: made, chunks: usage.chunks, bytes: usage.storedBytes,
            missing: try await disk.missing(from: catalog),
            chunksBelowQuorum: try await catalog.summary().chunksBelowQuorum)
    }
}

extension OwnerService {
    /// The disk is about to be carried away, and the newest snapshot list with it. Without a copy of the list at the
    /// other holders, the recovery words would lead to nothing that they have.
    fileprivate func finishExport(to disk: ExportDisk, emit: @escaping Emit) async throws {
        guard try await disk.leave(context) else { return }
        do {
            // Their chunk may be on the disk alone, and would count as stored.
            try await FileKeeper(context).renew()
            try await writeHistory(.keep, observer: OperationEvent.observer(emit))
        } catch {
            let failure = Failure(explaining: error)
            guard failure.kind != .interrupted else { throw failure }
            let text = "only the disk has the newest snapshot list until the next backup: \(failure.message)"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }
}

package struct ExportReport: Codable, Sendable, Equatable {
    package var backups: [BackupReport]
    /// On the disk now, including earlier exports.
    package var chunks: Int
    package var bytes: Int64
    /// Chunks that lack replicas and could not be written to the disk.
    package var missing: Int
    /// Chunks that still lack replicas, counting the disk.
    package var chunksBelowQuorum: Int
}
