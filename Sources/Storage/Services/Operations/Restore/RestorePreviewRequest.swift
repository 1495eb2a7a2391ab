import QuloudCore
import QuloudOwner

/// `quloud restore --dry-run`: what a restore would write. It downloads no file content and creates nothing.
package struct RestorePreviewRequest: Operation {
    package static let name = "restore-preview"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var selection: RestoreSelection
    /// Emits every entry.
    package var lists: Bool

    package init(_ selection: RestoreSelection, lists: Bool) { (self.selection, self.lists) = (selection, lists) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestorePreviewReport {
        let (owner, request) = (try node.owner(), selection.restore)
        let choice = try await request.choose(of: owner)
        try await choice.warn(owner, emit: emit)
        var report = RestorePreviewReport(
            snapshot: choice.snapshot.id.description, takenAt: choice.snapshot.createdAt.milliseconds,
            target: request.target, overwrite: request.overwrite)
        let target = try? await owner.tree.resolve(request.target.bytes)
        let filter = try selection.filter()
        func isSelected(_ path: TreePath) -> Bool {
            filter.matches(path) && (choice.paths.isEmpty || choice.paths.contains { $0.contains(path) })
        }
        var brought: Set<TreePath> = []
        var listing = EntryListing(emit)
        var heirs = AccountHeirs()
        try await selection.walk(choice, in: owner.browser) { entry in
            heirs.count(entry.attributes)
            if lists { try await listing.add(EntryReport(entry, base: choice.snapshot.base)) }
            // Of the names of one file, the first that is selected brings the content.
            let isFirst = entry.original.map { !isSelected($0) && brought.insert($0).inserted } ?? true
            guard entry.kind == .file, isFirst else { return }
            report.files += 1
            report.bytes += entry.size
            if let target, (try? await owner.tree.resolve(target.appending(entry.path))) != nil { report.existing += 1 }
        }
        try await listing.flush()
        let annex = try await owner.browser.annex(of: choice.snapshot)
        let accounts = request.mapsOwners == true ? await AccountMap(annex, in: owner.context) : AccountMap()
        for warning in await heirs.warnings(annex, accounts, in: owner.context) {
            emit(.note(NoteReport(isWarning: true, text: warning)))
        }
        return report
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
    /// Files whose name already exists in the target. Their contents were not compared.
    package var existing = 0
}
