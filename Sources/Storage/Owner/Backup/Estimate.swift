import QuloudCore
import Synchronization

/// What a backup would save, and how much of it would have to be read.
package struct EstimateResult: Sendable, Equatable {
    package var files = 0
    package var directories = 0
    package var bytes: Int64 = 0
    /// Files that are new, or have changed since they were read last.
    package var changedFiles = 0
    package var changedBytes: Int64 = 0
    /// Patterns that would decide nothing.
    package var idleExcludes: [[UInt8]] = []
    /// False if the time ran out before all folders were seen.
    package var isComplete = true

    package init() {}
}

/// Tells what a backup would do, and does nothing.
package struct Estimate: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let observer: Observer

    package init(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) {
        self.context = context
        self.tree = tree
        self.observer = observer
    }

    private struct TimeIsUp: Error {}

    package func run(_ task: BackupTask, within limit: Duration? = nil) async throws -> EstimateResult {
        let end = limit.map { context.time.uptime + $0 }
        let survey = try await BackupSurvey(tree: tree).run(task)
        for missing in survey.unreadable { observer(.note(missing.note)) }
        let exceptions = TreeWalk.Exceptions(
            rules: ExcludeRules(task.excludes), leavesOut: task.leavesOut, own: survey.own,
            forcesReading: task.forcesReading, ignoresInodes: task.ignoresInodes)
        var look = LookAhead(
            tree: tree, survey: survey, exceptions: exceptions, oneFileSystem: context.settings.oneFileSystem)
        let effective = Mutex<Set<Int>>([])
        look.deciding = { pattern, _ in effective.withLock { _ = $0.insert(pattern) } }
        var result = EstimateResult()
        var volumes = VolumeTable()
        do {
            try await look.run { folder, entries in
                if let end, context.time.uptime > end { throw TimeIsUp() }
                volumes = await volumes.including(entries, in: folder, of: tree)
                let known = try await context.catalog.cached(entries.map(\.name), in: folder)
                for entry in entries {
                    if entry.kind == .directory { result.directories += 1 }
                    guard entry.kind == .file else { continue }
                    result.files += 1
                    result.bytes += entry.stamp.size
                    let cached = known[entry.name]
                    guard !exceptions.isUnchanged(entry, in: folder, cached, on: volumes) else { continue }
                    result.changedFiles += 1
                    result.changedBytes += entry.stamp.size
                    let path = PathText.text(TreeWalk.join(folder, entry.name))
                    observer(.note(Note(.fileListed, subject: path, cached == nil ? "new" : "changed")))
                }
            }
        } catch is TimeIsUp {
            result.isComplete = false
            return result
        }
        let used = effective.withLock { $0 }
        result.idleExcludes = exceptions.rules.sources.enumerated().filter { !used.contains($0.offset) }.map(\.element)
        return result
    }
}
