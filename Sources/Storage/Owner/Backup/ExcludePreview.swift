import QuloudCore
import Synchronization

/// What each exclude pattern of a backup matches, as far as a short look at the folders shows.
package struct ExcludePreview: Sendable {
    package struct Matches: Sendable {
        /// Files and folders; a folder counts once.
        package var count = 0
        package var examples: [SystemPath] = []
    }

    /// In the order of the patterns.
    package private(set) var matches: [Matches] = []
    /// False if the time ran out first.
    package private(set) var isComplete = true

    private struct TimeIsUp: Error {}

    package init(of task: BackupTask, in tree: any SourceTree, within span: Duration, _ time: any TimeSource)
        async throws
    {
        let survey = try await BackupSurvey(tree: tree).run(task)
        let exceptions = TreeWalk.Exceptions(rules: ExcludeRules(task.excludes), own: survey.own)
        var look = LookAhead(tree: tree, survey: survey, exceptions: exceptions, oneFileSystem: false)
        // A path that stays is judged twice, so the last ones are remembered.
        let found = Mutex(
            (matches: [Matches](repeating: Matches(), count: task.excludes.count), seen: Set<SystemPath>()))
        look.deciding = { pattern, path in
            found.withLock { found in
                guard found.seen.insert(path).inserted else { return }
                found.matches[pattern].count += 1
                if found.matches[pattern].examples.count < 3 { found.matches[pattern].examples.append(path) }
            }
        }
        let end = time.uptime + span
        do {
            try await look.run(wait: { if time.uptime > end { throw TimeIsUp() } }) { _, _ in
                found.withLock { $0.seen = [] }
            }
        } catch is TimeIsUp {
            isComplete = false
        }
        matches = found.withLock(\.matches)
    }
}
