import QuloudCore

/// Compares a new snapshot with the one before, and with those that its warnings name. `HoldRule` decides what is kept,
/// and `WarningRule` what is reported.
struct SourceCheck: Sendable {
    struct Result: Sendable {
        var record = SourceRecord()
        var marks: [ShrinkMark] = []
        /// nil ends a snapshot's hold.
        var holds: [SnapshotID: Hold?] = [:]
        var notes: [Note] = []
        /// Paths that had files in the last snapshot.
        fileprivate var filled: Set<TreePath> = []
        /// Paths that have their content back. What it displaced was the fault, and is no further loss.
        fileprivate var repaired: Set<TreePath> = []
        /// Roots that a mark speaks for, without a warning.
        fileprivate var marked: Set<TreePath> = []
    }

    let context: OwnerContext
    /// nil if the files cannot be read a second time.
    let tree: (any SourceTree)?
    let new: Snapshot
    let facts: SourceFacts

    /// Marks are tags, which every backup uploads again. Beyond this, one mark stands for all roots of its snapshot.
    private static let marksMax = 4

    /// - Parameter all: the snapshots before the new one.
    func run(after all: [Snapshot]) async throws -> Result {
        let former = try await context.observed(SourceRecord.self, of: new.series) ?? SourceRecord()
        var result = Result()
        result.record.turnover = former.turnover
        result.record.mounts = facts.mounts.sorted()
        for earlier in all where earlier.series == new.series {
            guard let hold = earlier.notes.hold?.corrected(at: new.createdAt, takenAt: earlier.createdAt) else {
                continue
            }
            result.holds[earlier.id] = hold
        }
        if let last = (all + [new]).bySeries.last?.dropLast().last {
            try await compare(with: last, baselines: last.baselines(among: all), former, &result)
        }
        let lost = result.marked.union(result.record.warnings.map(\.path))
        for warning in facts.warnings where !lost.contains(warning.path) {
            // Its files are not lost, so they have moved.
            let isTidied = warning.cause == .empty && result.filled.contains(warning.path)
            if isTidied || former.hasAccepted(warning) {
                result.record.accepted.append(warning)
            } else {
                result.record.warnings.append(warning)
            }
        }
        return result
    }

    private func compare(
        with last: Snapshot, baselines: [Snapshot], _ former: SourceRecord, _ result: inout Result
    ) async throws {
        let gap = new.createdAt.since(last.createdAt)
        guard !baselines.isEmpty || last.manifest != new.manifest else {
            return result.record.turnover.add(Turnover.Sample(at: new.createdAt, gap: gap, vanished: ContentAmount()))
        }
        let dumps = try await DumpCheck(context, of: new, after: baselines + [last], facts)
        // A recovery brings back the marks, but not which files they are about.
        let isUnexplained = former.warnings.isEmpty && last.notes.shrinkMarks.contains { $0.cause == .dumpFailed }
        let firstDoubt = isUnexplained ? baselines.map(\.createdAt).min() : nil
        let paths = Set([.base] + new.roots + (baselines + [last]).flatMap(\.roots) + former.warnings.map(\.path))
            .union(former.mounts + facts.damaged).union(facts.unlisted).union(dumps.paths)
        let index = try await ContentIndex(
            of: new, ManifestReader(context), paths: paths,
            stubsSince: firstDoubt ?? facts.dump?.startedAt ?? last.createdAt,
            failedDumps: Set(former.warnings.filter { $0.cause == .dumpFailed }.map(\.path)))
        for baseline in baselines {
            try await carryWarnings(of: last, since: baseline, index, dumps, former, &result)
        }
        var changes = try await self.changes(since: last, index, dumps, rereads: false, &result)
        var warnings = self.warnings(since: last, changes, index, dumps, former, repaired: result.repaired)
        let usual = former.turnover.usual(after: gap)
        if tree != nil, !warnings.isEmpty || HoldRule.isUnusual(changes[.base] ?? ContentChange(), for: usual) {
            changes = try await self.changes(since: last, index, dumps, rereads: true, &result)
            warnings = self.warnings(since: last, changes, index, dumps, former, repaired: result.repaired)
        }
        result.filled = Set(changes.filter { $0.value.before.files > 0 }.keys)
        let whole = changes[.base] ?? ContentChange()
        if !warnings.isEmpty || HoldRule.isUnusual(whole, for: usual) {
            result.holds[last.id] = Hold(
                until: new.createdAt.advanced(by: Hold.span), files: whole.vanished.files, bytes: whole.vanished.bytes)
        }
        // A disk that was away twice must not make the loss of its files usual.
        if result.repaired.isEmpty, warnings.allSatisfy({ $0.cause == .replaced }) {
            result.record.turnover.add(Turnover.Sample(at: new.createdAt, gap: gap, vanished: whole.vanished))
        }
        let known = result.record.warnings
        for warning in warnings where !known.contains(where: { $0.cause == warning.cause && $0.path == warning.path }) {
            add(warning, since: last, &result)
        }
    }

    private func warnings(
        since last: Snapshot, _ changes: [TreePath: ContentChange], _ index: ContentIndex, _ dumps: DumpCheck,
        _ former: SourceRecord, repaired: Set<TreePath>
    ) -> [SourceWarning] {
        var found: [SourceWarning] = []
        var explained: [TreePath] { found.map(\.path) + repaired }
        func warn(_ cause: SourceWarning.Cause, _ paths: some Sequence<TreePath>, if holds: (ContentChange) -> Bool) {
            for path in paths.sorted().filter({ changes[$0].map(holds) ?? false }).prefix(SourceFacts.warningsMax) {
                guard let change = changes[path], !explained.contains(where: { $0.contains(path) }) else { continue }
                found.append(SourceWarning(cause, at: path, detail: detail(of: cause, change), baseline: last.id))
            }
        }
        warn(.unmounted, Set(former.mounts).subtracting(facts.mounts).filter(isMeant), if: \.hasLostMostFiles)
        warn(.unreadable, facts.unlisted) { $0.after.files == 0 && $0.vanished.files > 0 }
        warn(.dumpFailed, dumps.emptied(since: last, changes, index)) { _ in true }
        warn(.damaged, facts.damaged) { $0.before.files > 0 }
        let whole = changes[.base] ?? ContentChange()
        for (root, successor) in successors(of: last) {
            guard var change = changes[root] else { continue }
            // What the warnings inside it explain does not count again.
            for inner in explained.filter(root.contains).compactMap({ changes[$0] }) {
                change.vanished.add(ContentAmount(files: -inner.vanished.files, bytes: -inner.vanished.bytes))
            }
            change.after = index.amount(at: successor)
            guard let cause = WarningRule.cause(ofRoot: change, whole: whole, usual: former.turnover.usual()),
                cause == .lost || root == successor
            else { continue }
            warn(cause, [root]) { _ in true }
        }
        return found
    }

    private func detail(of cause: SourceWarning.Cause, _ change: ContentChange) -> String {
        switch cause {
        case .dumpFailed:
            if change.isNoDatabase { return "it is no longer a sound database" }
            let sizes = "\(Wording.bytes(change.after.bytes)), was \(Wording.bytes(change.before.bytes))"
            let output = facts.dump?.output ?? ""
            return output.isEmpty ? sizes : "\(sizes); the command said: \(output)"
        case .replaced: return "\(Wording.number(change.vanished.files)) of \(Wording.number(change.before.files))"
        default: return "now \(change.after.text); before \(change.before.text)"
        }
    }

    /// False for a path that the owner has taken out of the backup.
    private func isMeant(_ path: TreePath) -> Bool { facts.lacksRoots || new.roots.contains { $0.contains(path) } }

    /// The roots of `last` that are still meant to be backed up, each with its path now. Roots are stored resolved, so a
    /// link that now points to an empty folder looks like one root dropped and another added.
    private func successors(of last: Snapshot) -> [(root: TreePath, successor: TreePath)] {
        func isUnrelated(_ root: TreePath, to others: [TreePath]) -> Bool {
            !others.contains { $0.contains(root) || root.contains($0) }
        }
        let dropped = last.roots.filter { isUnrelated($0, to: new.roots) }
        let added = new.roots.filter { isUnrelated($0, to: last.roots) }
        let renamed = dropped.count == added.count ? Dictionary(zip(dropped, added), uniquingKeysWith: { $1 }) : [:]
        let narrowed = new.roots.filter { root in last.roots.contains { $0 != root && $0.contains(root) } }
        return (last.roots + narrowed).compactMap { root in
            (renamed[root] ?? (isMeant(root) ? root : nil)).map { (root, $0) }
        }
    }

    /// A warning stays until the content is back or the owner accepts the loss, even if its root leaves the set.
    private func carryWarnings(
        of last: Snapshot, since baseline: Snapshot, _ index: ContentIndex, _ dumps: DumpCheck,
        _ former: SourceRecord, _ result: inout Result
    ) async throws {
        let changes = try await changes(since: baseline, index, dumps, rereads: true, &result)
        let known = former.warnings.filter { $0.baseline == baseline.id }
        let count = result.marks.count
        for var warning in known {
            // Another disk is mounted in its place.
            if warning.cause == .unmounted, facts.mounts.contains(warning.path) { warning.cause = .lost }
            if let change = changes[warning.path] {
                guard WarningRule.persists(warning.cause, change) else {
                    if !change.hasLostMostBytes { result.repaired.insert(warning.path) }
                    continue
                }
                if warning.cause == .lost { warning.detail = detail(of: .lost, change) }
            }
            add(warning, since: baseline, &result)
        }
        for mark in last.notes.shrinkMarks where known.isEmpty {
            guard let root = mark.root(in: baseline) else { continue }
            // One database may be a small part of its root.
            let emptied = mark.cause == .dumpFailed ? dumps.emptied(since: baseline, changes, index, isKnown: true) : []
            for path in emptied.prefix(SourceFacts.warningsMax)
            where !result.record.warnings.contains(where: { $0.path == path }) {
                let text = detail(of: .dumpFailed, changes[path] ?? ContentChange())
                add(SourceWarning(.dumpFailed, at: path, detail: text, baseline: baseline.id), since: baseline, &result)
            }
            guard emptied.isEmpty else { continue }
            guard changes[root].map(WarningRule.persists(inRoot:)) ?? true else {
                result.repaired.insert(root)
                continue
            }
            result.marks.append(mark)
            result.marked.insert(root)
        }
        let isBack = changes[.base].map { !HoldRule.isUnusual($0, for: former.turnover.usual()) } ?? false
        if result.marks.count == count, isBack { result.holds[baseline.id] = .some(nil) }
    }

    private func add(_ warning: SourceWarning, since baseline: Snapshot, _ result: inout Result) {
        result.record.warnings.append(warning)
        let root = baseline.roots.firstIndex { $0.contains(warning.path) || warning.path.contains($0) }
        let mark = ShrinkMark(baseline: baseline, root: root ?? 0, cause: warning.cause)
        let isNamed = result.marks.contains { $0.names(baseline) }
        if !result.marks.contains(mark), !isNamed || result.marks.count < Self.marksMax { result.marks.append(mark) }
    }

    /// If the old manifest cannot be read, only totals can be compared.
    private func changes(
        since old: Snapshot, _ index: ContentIndex, _ dumps: DumpCheck, rereads: Bool, _ result: inout Result
    ) async throws -> [TreePath: ContentChange] {
        do {
            let changes = try await index.changes(since: old, readingFrom: rereads ? tree : nil)
            return dumps.countingFormerDatabasesAsEmpty(in: changes, since: old, index)
        } catch  where error is ChunkUnavailable || error is ManifestError {
            let text = "cannot read the snapshot's file list, so the check for vanished files used only its totals"
            let note = Note(.backupDoubtful, subject: "snapshot \(old.id.short)", text)
            if !result.notes.contains(note) { result.notes.append(note) }
            let change = ContentChange(
                before: ContentAmount(files: old.files, bytes: old.bytes),
                after: ContentAmount(files: new.files, bytes: new.bytes),
                vanished: ContentAmount(files: max(old.files - new.files, 0), bytes: max(old.bytes - new.bytes, 0)))
            return Dictionary(
                uniqueKeysWithValues: ([.base] + (old.roots.count == 1 ? old.roots : [])).map { ($0, change) })
        }
    }
}
