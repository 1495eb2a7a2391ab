import QuloudMembership
import QuloudOwner

/// `quloud restore --include`. An operation of its own, because an older daemon would skip the patterns and restore
/// everything.
package struct FilteredRestoreRequest: Operation {
    package static let name = "filtered-restore"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    package var selection: RestoreSelection

    package init(_ selection: RestoreSelection) { self.selection = selection }

    package func check(in node: NodeServices) async throws {
        _ = try selection.filter()
        try await selection.restore.check(in: node)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        let (owner, request) = (try node.owner(), selection.restore)
        if node.friends.roster != nil { try await request.awaitHolders(of: owner, emit: emit) }
        let choice = try await request.choose(of: owner)
        var filter = try selection.filter()
        try await selection.walk(choice, in: owner.browser) { filter.lead(to: $0.path) }
        let report = try await request.restore(choice, filter: filter, in: node, emit: emit)
        if choice.isLatest { try await request.warnOfNewer(than: choice.snapshot, of: owner, emit: emit) }
        return report
    }
}
