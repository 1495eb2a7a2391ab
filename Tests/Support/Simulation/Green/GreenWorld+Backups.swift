import QuloudCore
import QuloudEventLogs
import QuloudServices

/// Episodes about sources, backups and event logs.
extension GreenWorld {
    static let eventLog = "trail"

    func editAndBackUp(_ set: BackupSet) async throws {
        draw { sources.edit(set.paths, &$0) }
        try await backUp(set)
    }

    func backUp(_ set: BackupSet) async throws {
        let isFirstSinceAbsence = hasUnseenAbsence
        let report = try await backUp(set) { _ in }
        // Whoever reads only the exit status is misled in the same way as by a green status.
        if let report, report.isProtected, report.problems == 0, isFirstSinceAbsence {
            try await checkProtected(report)
        }
    }

    /// Backs up a set while `other` runs. Returns nil if the backup failed.
    @discardableResult
    func backUp(_ set: BackupSet, beside other: @Sendable (GreenMachine) async -> Void) async throws -> BackupReport? {
        let machine = owner
        let backup = Task { try await machine.perform(BackupRequest(set: set.name)) }
        await other(machine)
        let report = try? await backup.value
        stage.log(
            "  backup of \(set.name): \(report.map { "\($0.snapshot.prefix(12)), protected: \($0.isProtected)" } ?? "failed")"
        )
        // A backup may fail after it has made its snapshot.
        for snapshot in try await machine.snapshots() where ledger.contents[snapshot.id] == nil {
            ledger.record(snapshot.id, of: set.name, roots: set.paths, from: sources)
        }
        if let report {
            hasUnseenAbsence = false
            if report.forgotten > 0 { reach(.forgottenByRule) }
        }
        return report
    }

    /// Begins a trouble, or ends one: the disk comes back, or the owner accepts the change.
    func troubleSource() async throws {
        if let trouble = sources.trouble { return try await resolve(trouble) }
        let set = someSet()
        guard let root = draw({ $0.one(of: set.paths) }),
            let kind = draw({ $0.one(of: GreenSources.Trouble.Kind.allCases) })
        else { return }
        stage.log("  \(root) is \(kind.rawValue)")
        sources.begin(kind, in: root)
        switch kind {
        case .emptied: reach(.emptied)
        case .shrunken: reach(.shrunken)
        case .missing: reach(.missing)
        }
        for _ in 0..<draw({ $0.int(1...set.keep.last + 1) }) { try await editAndBackUp(set) }
        guard let trouble = sources.trouble, draw({ $0.chance(0.5) }) else { return }
        try await checkPromisedAreListed()
        try await examine()
        try await resolve(trouble)
    }

    private func resolve(_ trouble: GreenSources.Trouble) async throws {
        if trouble.kind != .missing, trouble.acceptedBy.isEmpty, draw({ $0.chance(0.7) }) {
            return try await accept(trouble)
        }
        stage.log("  \(trouble.root) is back")
        sources.endTrouble()
        for set in plan.sets where set.paths.contains(trouble.root) { try await backUp(set) }
    }

    private func accept(_ trouble: GreenSources.Trouble) async throws {
        for set in plan.sets where set.paths.contains(trouble.root) {
            guard let report = try await backUp(set, beside: { _ in }), let snapshot = SnapshotID(hex: report.snapshot)
            else { continue }
            // An accept that reports a failure may have taken effect, so the source counts as healthy either way.
            if (try? await owner.perform(AcceptRequest(set.name))) != nil { reach(.accepted) }
            sources.accept(for: set.name)
            ledger.record(snapshot, of: set.name, roots: set.paths, from: sources)
        }
    }

    func writeEvents() async {
        let (key, count) = draw { ($0.next(), $0.int(1...5)) }
        let events = (0..<count).map { "{\"id\":\"\(key)-\($0)\"}" }
        guard (try? await owner.perform(LogAppendRequest(log: Self.eventLog, key: key, events: events))) != nil else {
            return
        }
        ledger.waitingEvents += events
        guard (try? await owner.perform(LogSendRequest(log: Self.eventLog))) != nil else { return }
        ledger.sentEvents += ledger.waitingEvents
        ledger.waitingEvents = []
    }
}
