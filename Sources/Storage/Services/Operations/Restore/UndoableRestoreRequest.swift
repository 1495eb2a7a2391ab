import QuloudCore
import QuloudOwner

/// A restore that keeps what it replaces: the web UI's, and `quloud restore` with --overwrite or --delete.
package struct UndoableRestoreRequest: Operation {
    package static let name = "undoable-restore"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    package var selection: RestoreSelection
    /// Also moves aside what the snapshot does not have.
    package var deletes: Bool
    /// A snapshot that does not record its exclusions had today's, and those of the selection.
    package var assumesExclusions = false

    package init(_ selection: RestoreSelection, deletes: Bool = false) {
        (self.selection, self.deletes) = (selection, deletes)
    }

    package func check(in node: NodeServices) async throws { try await selection.restore.check(in: node) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let (owner, request) = (try node.owner(), selection.restore)
        let choices = try await request.parts(of: owner).map(\.choice)
        let target = await owner.tree.resolvePresent(request.target.bytes)
        let extras =
            deletes
            ? try await selection.extras(of: choices[0], at: target, assumesExclusions: assumesExclusions, owner) : nil
        let tops = choices.flatMap { $0.snapshot.roots }.map(target.appending)
        let plan = UndoablePlan(
            title: request.title(of: choices), target: target, overwrites: request.overwrite, tops: tops)
        return try await node.undoably(plan, emit: emit) { node, tree in
            var cleared = 0
            if var blocking = extras, request.overwrite {
                blocking.scope = .inTheWay
                cleared = try await blocking.run(in: choices[0].paths) { path, _ in try await tree.setAside(path) }
                    .extra
            }
            var fixed = selection
            // A backup that ends meanwhile must not change what is compared.
            if deletes { fixed.restore.snapshot = choices[0].snapshot.id.description }
            var report = try await fixed.run(in: node, emit: emit)
            if let extras { try await delete(extras, of: choices[0], from: tree, owner, &report, emit) }
            if cleared > 0 { report.deleted = (report.deleted ?? 0) + cleared }
            if tree.hasRefused { report.rootCommand = request.rootCommand(for: choices) }
            return report
        }
    }

    private func delete(
        _ extras: ExtraEntries, of choice: SnapshotChoice, from tree: any UndoableTree, _ owner: OwnerService,
        _ report: inout RestoreReport,
        _ emit: Emit
    ) async throws {
        // An extra file may be the only copy of one that could not be restored.
        guard report.problems == report.kept ?? 0 else {
            return emit(
                .note(
                    NoteReport(
                        isWarning: true, text: "extra files were not deleted, because not everything could be restored")
                ))
        }
        var (deleted, failed) = (0, 0)
        var changedFolders: Set<TreePath> = []
        let counts = try await extras.run(in: choice.paths) { path, _ in
            do {
                try await tree.setAside(path)
                deleted += 1
                changedFolders.remove(path)
                // The folder that keeps what is deleted may be made in any folder above.
                var folder = path.parent
                while folder != .base, changedFolders.insert(folder).inserted { folder = folder.parent }
            } catch let error as TreeError {
                guard error.kind != .unreachable else { throw error }
                failed += 1
                if failed <= 100 { emit(warning(about: path, "not deleted: \(error)")) }
            }
        }
        if tree.overwrites {
            try await resetTimes(of: changedFolders, to: choice, in: tree, owner, &report, emit)
        }
        try await tree.sync()
        if let warning = counts.warning(about: choice.snapshot) { emit(.note(warning)) }
        (report.deleted, report.spared, report.problems) = (deleted, counts.spared, report.problems + failed)
    }

    /// Gives folders the saved times again, which deleting from them has changed.
    private func resetTimes(
        of folders: Set<TreePath>, to choice: SnapshotChoice, in tree: any UndoableTree, _ owner: OwnerService,
        _ report: inout RestoreReport, _ emit: Emit
    ) async throws {
        let (filter, snapshot) = (try selection.filter(), choice.snapshot)
        let tops = choice.paths.isEmpty ? snapshot.roots : choice.paths
        var failed = 0
        for folder in folders.sorted()
        where tops.contains(where: { $0.contains(folder) }) && filter.matches(folder, isFolder: true) {
            guard let saved = try await owner.browser.entry(at: folder, in: snapshot), saved.kind == .directory else {
                continue
            }
            do throws(TreeError) {
                guard var attributes = try await tree.look(at: folder)?.attributes else { continue }
                attributes.modifiedSeconds = saved.attributes.modifiedSeconds
                attributes.modifiedNanoseconds = saved.attributes.modifiedNanoseconds
                // The restore has already said what this folder cannot have.
                _ = try await tree.finishDirectory(folder, origin: .found, attributes: attributes)
            } catch {
                guard error.kind != .unreachable else { throw error }
                failed += 1
                if failed <= 100 { emit(warning(about: folder, "its modification time was not restored: \(error)")) }
            }
        }
        report.incomplete += failed
    }

    private func warning(about path: TreePath, _ text: String) -> OperationEvent {
        let place = SystemPath.normalised(selection.restore.target.bytes).appending(path)
        return .note(NoteReport(isWarning: true, subject: PathText.text(place), text: text))
    }
}

extension NodeServices {
    /// Runs a restore through the helper, whatever target it opens.
    package func undoably(
        _ plan: UndoablePlan, emit: Emit = { _ in },
        _ restore: (NodeServices, any UndoableTree) async throws -> RestoreReport
    ) async throws -> RestoreReport {
        let helper = try requiredHelper()
        let tree: any UndoableTree
        do { tree = try await helper.begin(plan) } catch {
            throw Failure(
                .failed,
                "cannot restore to \(RawText(bytes: plan.target.isEmpty ? [UInt8(ascii: "/")] : plan.target)): \(error)",
                hint: "choose another folder")
        }
        var node = self
        node.openTarget = { _, _ in tree }
        // That advice is about this process's own view of the folders.
        if (try? await helper.fence()) != nil { node.restoreAdvice = { _, _ in nil } }
        do {
            var report = try await restore(node, tree)
            await tree.close()
            if let kept = try? await helper.restores().first(where: { $0.id == tree.id }) { report.undoable = kept }
            return report
        } catch {
            await tree.close()
            if let kept = try? await helper.restores().first(where: { $0.id == tree.id }) {
                emit(.note(kept.failureNote))
            }
            throw error
        }
    }
}

extension UndoableRestore {
    fileprivate var failureNote: NoteReport {
        var text = "`quloud restores undo \(id.prefix(8))` takes back what this restore has changed"
        if let bytes = setAsideBytes, bytes > 0 {
            text += "; the replaced files take \(Wording.bytes(bytes)) until `quloud restores discard \(id.prefix(8))`"
        }
        return NoteReport(isWarning: true, text: text)
    }
}

extension RestoreRequest {
    fileprivate func title(of choices: [SnapshotChoice]) -> String {
        let paths = choices.flatMap { $0.paths.isEmpty ? $0.snapshot.roots : $0.paths }
        let what = all == true ? "everything" : paths.count == 1 ? "/\(paths[0])" : Wording.count(paths.count, "item")
        return "Restore of \(what)" + (SystemPath.normalised(target.bytes).isEmpty ? "" : " to \(target)")
    }

    /// The same restore, for root to type.
    func rootCommand(for choices: [SnapshotChoice]) -> String {
        let paths = choices[0].paths.map { choices[0].snapshot.base.appending($0) }
        let what =
            all == true
            ? ["--all"] : [String(choices[0].snapshot.id.description.prefix(12))] + paths.map(Wording.argument(bytes:))
        let options =
            (overwrite ? ["--overwrite", "--undoable"] : []) + (mapsOwners == true ? ["--owners", "names"] : [])
        return (["sudo", "quloud", "restore"] + what + ["--to", Wording.argument(bytes: target.bytes)] + options)
            .joined(separator: " ")
    }
}
