import QuloudConfiguration
import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension RecoveryUpkeep {
    /// Applies the settings and saved files that a further source of a recovery has brought.
    /// - Parameters:
    ///   - file: the configuration; nil for the one that the recovery wrote.
    ///   - reload: called if the node runs with outdated settings now.
    /// - Returns: false after a failure.
    @discardableResult
    func takeLateSettings(into file: String? = nil, reload: () async throws -> Void = {}) async -> Bool {
        do {
            guard let known = try directory.inheritance.read() else { return true }
            guard known.isOpen else {
                try await compare(UnreadSettings(sets: LostSets(configuration: configuration), file: known.file))
                return true
            }
            // Counted first: once none is left, the catalog has the last word of all.
            let awaited = try await owner.context.catalog.awaitedSources().count
            var current = configuration
            if let found = try await news(since: known, awaited: awaited) {
                let late = LateSettings(
                    found: found, file: file ?? known.file, directory: directory,
                    isBrokerHost: configuration.runsSharedBroker)
                if let report = try await DataDirectory.files.run({ try late.take(after: known) }) {
                    tell(report)
                    try await reload()
                    current = try await DataDirectory.files.run { try ConfigurationEdit(late.file).before(late.paths) }
                    current.node.dataDirectory = directory.path
                }
            }
            guard awaited == 0 else { return true }
            try await withholdUncertainSets(of: current, file: file ?? known.file)
            try directory.closeInheritance(for: current)
            return true
        } catch {
            logger.tellFailure(of: "applying the recovered settings", error)
            return false
        }
    }

    private func withholdUncertainSets(of configuration: Configuration, file: String) async throws {
        let (sets, catalog) = (LostSets(configuration: configuration), owner.context.catalog)
        if let other = try await catalog.proposedSettings() {
            _ = try await DataDirectory.files.run { try sets.withhold(against: other, file: file) }
        }
        let (unread, size) = (UnreadSettings(sets: sets, file: file), try await catalog.custody().log.size)
        // A later source may have made the log longer since the wait began.
        guard try await catalog.mayLackSettings() || unread.logSize() != nil else { return }
        try await DataDirectory.files.run { try unread.begin(logSize: size) }
    }

    /// Ends the wait once the node has read the rest of the log.
    private func compare(_ unread: UnreadSettings) async throws {
        let catalog = owner.context.catalog
        guard let size = try unread.logSize(), try await !catalog.mayLackSettings() else { return }
        let found = try await catalog.savedSettings(below: size)
        // Those of a fork's other branch were waiting, and follow them into the log.
        let other = try await catalog.savedSettings(orProposed: true)
        try await DataDirectory.files.run {
            for settings in [found, other].compactMap(\.self) {
                _ = try unread.sets.withhold(against: settings, file: unread.file)
            }
        }
        if let found { try await owner.propose(settings: found) }
        try await DataDirectory.files.run { try unread.end() }
    }

    private func news(since known: Inheritance, awaited: Int) async throws -> LateSettings.Found? {
        let catalog = owner.context.catalog
        guard let head = try await catalog.head()?.sequence, head >= known.head else { return nil }
        guard head > known.head || awaited != known.awaited else { return nil }
        // A log with gaps may end in settings that are older still.
        guard try await !catalog.mayLackSettings(), let settings = try await catalog.savedSettings() else { return nil }
        let files = try await FoundFiles(owner.context)
        // A source that is being read may have brought both meanwhile.
        guard try await catalog.head()?.sequence == head else { return nil }
        return LateSettings.Found(head: head, awaited: awaited, settings: settings, files: files)
    }

    private func tell(_ report: RestoredSettings) {
        let sections = report.sets.map { "set \($0)" } + report.notifications.map { "channel \($0)" }
        let applied =
            sections + (report.stores ?? []).map { "store \($0)" } + report.keys
            + (report.files?.restored ?? []).map(\.purpose)
        if !applied.isEmpty {
            let text = "took from the newer history: \(applied.joined(separator: ", "))"
            logger.noting(Note(.sourceHeard, subject: "settings", text))
        }
        let gaps =
            report.kept.map { "did not apply \($0)" }
            + (report.files?.lacking ?? []).map { "lacks \($0.purpose), which \($0.reason); \($0.hint)" }
        for gap in gaps { logger.noting(Note(.recoveryGap, subject: "settings", gap)) }
    }
}
