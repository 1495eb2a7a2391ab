import QuloudCore
import QuloudOwner

/// `quloud rewrite`: removes files from all snapshots.
package struct RewriteRequest: Operation {
    package static let name = "rewrite"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    package var excludes: [RawText]
    /// Only tells what would be removed.
    package var isDry: Bool

    package init(excludes: [RawText], isDry: Bool) { (self.excludes, self.isDry) = (excludes, isDry) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RewriteReport {
        let owner = try node.owner()
        // This cannot be undone, so a path means that path and no other.
        let sources = excludes.map { Self.literal($0.bytes) }
        let patterns = await owner.task(backingUp: [], without: sources).excludes.suffix(sources.count).map(
            \.onlyAbsolute)
        return try await owner.taking(.resealing, OperationEvent.observer(emit)) { _ in
            try await owner.history.watching { try await rewrite(patterns, of: owner) }
        }
    }

    /// Brackets in an absolute path without wildcards are part of a name.
    private static func literal(_ pattern: [UInt8]) -> [UInt8] {
        guard pattern.first == UInt8(ascii: "/"), !pattern.contains(where: "*?\\".utf8.contains) else { return pattern }
        return pattern.flatMap { $0 == UInt8(ascii: "[") ? [UInt8(ascii: "\\"), $0] : [$0] }
    }

    private func rewrite(_ patterns: [ExcludePattern], of owner: OwnerService) async throws -> RewriteReport {
        let context = owner.context
        try await LearnSnapshots(context).run()
        let unlearnt = try await context.catalog.unlearnt().count
        guard unlearnt == 0 else { throw VaultError.unlearnt(unlearnt) }
        try await HistoryGuard(context).check()
        let (snapshots, shares) = (try await context.catalog.allSnapshots(), try await context.catalog.shares())
        var shared: [Snapshot] = []
        for share in shares { shared.append(try await ChunkFetcher(context).sharedSnapshot(at: share.record.start)) }
        let survey = try await RewriteSurvey(context, patterns: patterns, in: snapshots + shared)
        var report = RewriteReport(isDry: isDry, paths: survey.examples.map { RawText(bytes: $0) }.sorted())
        report.shares = zip(shares, survey.findings.suffix(shares.count)).filter(\.1.isAffected).map(\.0.record.id)
        let rewrite = Rewrite(context, tree: owner.tree, after: survey)
        if !isDry { try await rewrite.forgetCached() }
        for finding in survey.findings.prefix(snapshots.count).reversed() where finding.isAffected {
            let (snapshot, roots) = (finding.snapshot, try await rewrite.roots(of: finding.snapshot))
            let reason: RewriteReport.Kept.Reason? =
                snapshot.notes.isPinned
                ? .pinned : snapshot.notes.hold(at: context.time.now) != nil ? .held : roots.isEmpty ? .emptied : nil
            if let reason {
                report.kept.append(RewriteReport.Kept(snapshot: SnapshotReport(snapshot), reason: reason))
                continue
            }
            if !isDry { try await rewrite.run(finding, keeping: roots, with: owner.settings(of: snapshot)) }
            report.snapshots.append(snapshot.id.description)
            report.otherNames = max(report.otherNames, finding.renamed.count + finding.unlinked)
        }
        let locks = context.stores.all.map { Duration.seconds(2 * $0.store.site.lockSeconds) }
        report.lockedUntil =
            context.time.now.advanced(by: (locks + [context.settings.guardFor]).max() ?? .zero).milliseconds
        if !isDry {
            try await owner.announce(.filesRemoved { path in snapshots.contains { survey.removes(path, from: $0) } })
        }
        return report
    }
}

package struct RewriteReport: Codable, Sendable, Equatable {
    package struct Kept: Codable, Sendable, Equatable {
        package enum Reason: String, Codable, Sendable { case pinned, held, emptied }

        package var snapshot: SnapshotReport
        /// "pinned", "held", or "emptied" if nothing of it would be left.
        package var reason: Reason
    }

    package var isDry: Bool
    /// The first 100 matching paths.
    package var paths: [RawText]
    /// The snapshots that were rewritten. They keep their ids.
    package var snapshots: [String] = []
    /// Snapshots that still have the files, or chunks with their bytes.
    package var kept: [Kept] = []
    /// Shares that do.
    package var shares: [String] = []
    /// Matching files whose content stays, because a hard link to it does not match.
    package var otherNames = 0
    /// After a prune, the deletion lock or Object Lock may keep the bytes until then.
    package var lockedUntil: Int64 = 0
}
