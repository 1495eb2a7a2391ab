import QuloudCore

/// Which entries the patterns of a rewrite match, and which chunks have their bytes beside those of other files.
package struct RewriteSurvey: Sendable {
    package struct Finding: Sendable {
        package let snapshot: Snapshot
        package var removed = RemovedEntries()
        /// Removed files that stay under another name.
        package var renamed: Set<TreePath> = []
        /// Removed names of files whose first name stays.
        package var unlinked = 0
        /// It has chunks with bytes of removed files.
        package var hasShared = false

        package var isAffected: Bool { removed.entries > 0 || hasShared }
    }

    private let context: OwnerContext
    private let rules: ExcludeRules
    /// They also match the folders above what was backed up.
    private let absolute: ExcludeRules
    /// A file that stays unchanged keeps its bundle in later snapshots, also after its neighbours have gone.
    private(set) var shared: Set<ChunkID> = []
    package private(set) var findings: [Finding] = []
    /// The first of the matching paths.
    package private(set) var examples: Set<SystemPath> = []

    package init(_ context: OwnerContext, patterns: [ExcludePattern], in snapshots: [Snapshot]) async throws {
        (self.context, rules) = (context, ExcludeRules(patterns))
        absolute = ExcludeRules(patterns.filter { $0.absoluteFolder != nil })
        var asked: Set<ChunkID> = []
        for snapshot in snapshots { findings.append(try await scan(snapshot, &asked)) }
        for index in findings.indices { findings[index].hasShared = try await hasShared(findings[index].snapshot) }
    }

    package func removes(_ path: SystemPath, from snapshot: Snapshot, isDirectory: Bool = false) -> Bool {
        guard let root = snapshot.roots.map(snapshot.base.appending).first(where: { path.isAt(orBelow: $0) }) else {
            return false
        }
        let above = Array(root[..<(root.lastIndex(of: UInt8(ascii: "/")) ?? 0)])
        return rules.leavesOut(path, in: root, isDirectory: isDirectory)
            || !above.isEmpty && absolute.leavesOut(above, in: [], isDirectory: true)
    }

    func removes(_ record: ManifestRecord, from snapshot: Snapshot) -> Bool {
        guard let path = record.path else { return false }
        let isDirectory = if case .directory = record { true } else { false }
        return removes(snapshot.base.appending(path), from: snapshot, isDirectory: isDirectory)
    }

    private mutating func scan(_ snapshot: Snapshot, _ asked: inout Set<ChunkID>) async throws -> Finding {
        var (finding, isRemoved) = (Finding(snapshot: snapshot), false)
        let reader = ManifestReader(context)
        for part in try await reader.root(of: snapshot).parts {
            try Task.checkCancellation()
            for record in try await reader.records(in: part) {
                if let path = record.path {
                    isRemoved = removes(record, from: snapshot)
                    if isRemoved { count(record, at: snapshot.base.appending(path), in: &finding.removed) }
                }
                if case .hardLink(_, let original) = record, !isRemoved,
                    removes(snapshot.base.appending(original), from: snapshot)
                {
                    finding.renamed.insert(original)
                }
                if case .hardLink(_, let original) = record, isRemoved,
                    !removes(snapshot.base.appending(original), from: snapshot)
                {
                    finding.unlinked += 1
                }
                for segment in record.segments where segment.length < segment.chunk.plainSize {
                    let id = segment.chunk.id
                    if isRemoved { shared.insert(id) }
                    // The catalog also knows of files whose own snapshots are forgotten.
                    guard asked.insert(id).inserted, !shared.contains(id) else { continue }
                    if try await context.catalog.source(of: id).contains(where: { removes($0.path, from: snapshot) }) {
                        shared.insert(id)
                    }
                }
            }
        }
        return finding
    }

    private mutating func count(_ record: ManifestRecord, at path: SystemPath, in removed: inout RemovedEntries) {
        removed.entries += 1
        if examples.count < 100 { examples.insert(path) }
        if case .directory = record { removed.directories += 1 }
        if case .file(_, _, let size, _) = record {
            (removed.files, removed.bytes) = (removed.files + 1, removed.bytes + size)
        }
    }

    private func hasShared(_ snapshot: Snapshot) async throws -> Bool {
        guard !shared.isEmpty else { return false }
        let reader = ManifestReader(context)
        for part in try await reader.root(of: snapshot).parts
        where !shared.isDisjoint(with: try await reader.chunks(in: part)) { return true }
        return false
    }
}
