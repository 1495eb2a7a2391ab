import QuloudCore
import QuloudCrypto
import QuloudOwner

/// What an owner keeps with its holders so that a recovery can set the next machine up like this one.
extension OwnerService {
    /// Proposes the settings for the custody log, unless it has them already. While a recovery awaits sources, they
    /// would replace newer ones that it has yet to find.
    package func propose(settings: [UInt8]) async throws {
        guard try await !awaitsSources() else { return }
        guard try await context.catalog.savedSettings(orProposed: true) ?? [] != settings else { return }
        try await propose(SettingsPart.split(settings).map { .settingsSaved($0) })
    }

    /// The same for the seats and node ids of expelled strangers.
    package func propose(expelled: Set<Bytes32>, pardoned: Set<Bytes32> = []) async throws {
        for (ids, isPardon) in [(expelled, false), (pardoned, true)] where !ids.isEmpty {
            let unknown = ids.subtracting(try await context.catalog.expelledStrangers(pardoned: isPardon))
            let content = isPardon ? ExtensionRecord.pardon : []
            try await propose(
                unknown.map(\.hex).sorted().map { .extended(name: ExtensionRecord.expelled + $0, content: content) })
        }
    }

    /// What a recovery would get wrong now. Empty before the first backup, when there is nothing to recover.
    package func recoveryGaps(settings: [UInt8]) async throws -> [RecoveryGap] {
        guard !context.settings.readsOnly, try await context.catalog.head() != nil else { return [] }
        let waiting = try await context.catalog.proposals(limit: .max).map(\.entry)
        var gaps = waiting.filter { $0.kind == .memberExpelled }.map {
            RecoveryGap(.removal, name: $0.subject, since: $0.at.milliseconds)
        }
        if let expulsion = waiting.first(where: \.expelsStranger) {
            gaps.append(RecoveryGap(.removal, name: "a stranger", since: expulsion.at.milliseconds))
        }
        if try await context.catalog.savedSettings() ?? [] != settings {
            gaps.append(RecoveryGap(.settings, since: waiting.first { $0.kind == .settingsSaved }?.at.milliseconds))
        } else if let since = try await FileKeeper(context).unsavedSince() {
            gaps.append(RecoveryGap(.settings, since: since.milliseconds))
        }
        return gaps
    }

    /// Writes a catalog head at once if a recovery depends on a proposed entry, and a holder is there to take it.
    package func saveForRecovery() async throws {
        let waiting = try await context.catalog.proposals(limit: .max).map(\.entry)
        let hasNewFiles = try await FileKeeper(context).unsavedSince() != nil
        let hasNewMember = try await context.stores.writable.isEmpty ? false : NamedSources(context).lacksMember()
        guard !waiting.isEmpty || hasNewFiles || hasNewMember, try await context.catalog.head() != nil else { return }
        let expelled = try await context.catalog.expelledMembers()
        let isUrgent = waiting.contains { entry in
            if case .memberAdmitted(let member) = entry.fact { return expelled[member.node] != nil }
            return entry.kind == .memberExpelled || entry.kind == .settingsSaved || entry.expelsStranger
        }
        // A disk that does not know of the network cannot lead a recovery to it.
        guard try await context.catalog.hasUnsavedNetworkRole() || isUrgent || hasNewFiles || hasNewMember else {
            return
        }
        if context.stores.writable.isEmpty, try await Discovery(context).takers().isEmpty { return }
        try await writeHistory(.keep, observer: { _ in })
    }

    /// The same, for work that nobody asked to write history.
    package func saveSettings() async throws {
        guard try await !mayBeDrill() else { return }
        do { try await saveForRecovery() } catch is HistoryError {
            // Status reports it, and nothing can be saved until it is resolved.
        }
    }

    /// Whether the stores wait for a head that names a new member.
    func hasUnnamedMember() async throws -> Bool {
        guard !context.stores.isEmpty, !context.settings.readsOnly, try await NamedSources(context).lacksMember() else {
            return false
        }
        guard try await !awaitsSources() else { return false }
        return try await !mayBeDrill()
    }

    /// A recovery may be one, and a new head would put the original machine behind.
    private func mayBeDrill() async throws -> Bool {
        guard let hold = sources.restoreHold.value else { return false }
        return try hold.isUntouched(among: try await context.catalog.snapshots())
    }
}

extension CustodyEntry {
    fileprivate var expelsStranger: Bool { kind == .extended && subject.hasPrefix(ExtensionRecord.expelled) }
}
