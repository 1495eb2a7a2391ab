import QuloudCore
import QuloudOwner

/// `quloud restore --dry-run`: what a restore would write. It downloads no file content and creates nothing.
package struct RestorePreviewRequest: Operation {
    package static let name = "restore-preview"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var selection: RestoreSelection
    /// Emits every entry.
    package var lists: Bool
    /// Emits those that --overwrite would replace, with their paths in the target.
    package var listsReplaced: Bool?

    package init(_ selection: RestoreSelection, lists: Bool) { (self.selection, self.lists) = (selection, lists) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestorePreviewReport {
        let (owner, request) = (try node.owner(), selection.restore)
        let parts = try await request.parts(of: owner)
        let newest = parts[0].choice.snapshot
        var total = RestorePreviewReport(
            snapshot: newest.id.description, takenAt: newest.createdAt.milliseconds, target: request.target,
            overwrite: request.overwrite)
        let allowed = parts.filter { request.refusal(of: $0.choice.snapshot, called: $0.name) == nil }
        for obstacle in try await owner.obstacles(toRestoring: allowed.map(\.choice.snapshot)) {
            emit(.note(NoteReport(isWarning: true, text: obstacle)))
        }
        for part in parts {
            let snapshot = part.choice.snapshot
            if let refusal = request.refusal(of: snapshot, called: part.name) {
                emit(.note(refusal))
                continue
            }
            let before = total
            try await count(part, in: &total, owner, emit: emit)
            guard request.all == true else { continue }
            for note in await part.overlap?.notes ?? [] { emit(.note(note)) }
            let outdated = await part.overlap?.deletedCount ?? 0
            let own = RestoreReport.Part(
                name: part.name, snapshot: snapshot.id.description, takenAt: snapshot.createdAt.milliseconds,
                files: total.files - before.files, bytes: total.bytes - before.bytes, problems: 0,
                outdated: outdated > 0 ? outdated : nil)
            total.parts = (total.parts ?? []) + [own]
        }
        return total
    }

    private func count(
        _ part: RestorePart, in report: inout RestorePreviewReport, _ owner: OwnerService, emit: @escaping Emit
    ) async throws {
        let (choice, request) = (part.choice, selection.restore)
        try await choice.warn(owner, emit: emit)
        let target = try? await owner.tree.resolve(request.target.bytes)
        let filter = try selection.filter()
        func isSelected(_ path: TreePath) -> Bool {
            filter.matches(path) && (choice.paths.isEmpty || choice.paths.contains { $0.contains(path) })
        }
        let annex = try await owner.browser.annex(of: choice.snapshot)
        let accounts = request.mapsOwners == true ? await AccountMap(annex, in: owner.context) : AccountMap()
        var brought: Set<TreePath> = []
        var listing = EntryListing(emit)
        var heirs = AccountHeirs()
        var view = target.map { TargetView($0, in: owner.tree) }
        try await part.walk(selection, in: owner.browser) { entry in
            heirs.count(entry.attributes)
            if lists { try await listing.add(EntryReport(entry, base: choice.snapshot.base)) }
            let found = await view?.look(for: entry)
            if entry.kind == .directory {
                guard let found, found.kind != .directory else { return }
                report.existing += 1
            }
            if listsReplaced == true, request.overwrite, let target, let found,
                !found.matches(entry, accounts.apply(to: entry.attributes))
            {
                try await listing.add(EntryReport(replacing: entry, in: target))
            }
            // Of the names of one file, the first that is selected brings the content.
            let isFirst = entry.original.map { !isSelected($0) && brought.insert($0).inserted } ?? true
            guard entry.kind == .file, isFirst else { return }
            report.files += 1
            report.bytes += entry.size
            if found != nil { report.existing += 1 }
        }
        try await listing.flush()
        for warning in await heirs.warnings(annex, accounts, in: owner.context) {
            emit(.note(NoteReport(isWarning: true, text: warning)))
        }
    }
}

package struct RestorePreviewReport: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    package var target: RawText
    package var overwrite: Bool
    /// Regular files, counted as in a backup.
    package var files = 0
    package var bytes: Int64 = 0
    /// Files whose name already exists in the target, and files or links in a folder's place. Contents were not compared.
    package var existing = 0
    /// With `--all`: each snapshot that would be restored. The counts above are their totals.
    package var parts: [RestoreReport.Part]?
}
