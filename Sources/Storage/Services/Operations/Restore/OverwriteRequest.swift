import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud restore --overwrite`: an undoable restore where that is possible, and otherwise a plain one with a warning.
package struct OverwriteRequest: Operation {
    package static let name = "overwrite"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    package var selection: RestoreSelection

    package init(_ selection: RestoreSelection) { self.selection = selection }

    package func check(in node: NodeServices) async throws {
        _ = try selection.filter()
        try await selection.restore.check(in: node)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let undoable = UndoableRestoreRequest(selection)
        guard let obstacle = try await obstacle(to: undoable, in: node, emit: emit) else {
            return try await undoable.run(in: node, emit: emit)
        }
        emit(.note(NoteReport(isWarning: true, text: "this restore cannot be undone: \(obstacle)")))
        return try await selection.run(in: node, emit: emit)
    }

    private func obstacle(to undoable: UndoableRestoreRequest, in node: NodeServices, emit: @escaping Emit) async throws
        -> String?
    {
        let (owner, request) = (try node.owner(), selection.restore)
        guard let helper = node.helper else { return "this node cannot keep replaced files" }
        // Its fence refuses places that the node itself may write to.
        guard !helper.isPrivileged else { return "that takes sudo or --undoable" }
        try owner.requireStore()
        if node.friends.roster != nil { try await request.awaitHolders(of: owner, emit: emit) }
        let changes: ChangeForecast
        do {
            changes = try await ChangeForecast(of: undoable.selection, fence: nil, in: node) { _ in }
        } catch is ChunkUnavailable {
            // The restore reports it, and brings back the snapshots that can be read.
            return nil
        }
        if let lack = UndoRule.lackOfSpace(replacing: changes.report.replaced.bytes, on: changes.report.disks) {
            return lack
        }
        for folder in changes.folders {
            let place = folder.isEmpty ? "/" : PathText.text(folder)
            do { try await helper.tryKeeping(in: folder) } catch {
                return
                    "no private folder for replaced files can be made in \(place) (\(error))"
            }
        }
        return nil
    }
}
