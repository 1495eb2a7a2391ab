import QuloudCore

package enum HistoryError: Error, Sendable, Equatable {
    /// Holders keep a newer head than this catalog knows: the catalog is an old copy, or the key is used elsewhere too.
    case behind(known: UInt64, found: UInt64)
    /// Holders keep a head of a number that this catalog has another for: the key was used in two places.
    case forked(at: UInt64)
    /// The newest head has the highest number that there is.
    case ended(at: UInt64)
    /// A recovery has not heard from these sources, which may have a newer head.
    case awaiting([RecoverySource])

    package var isAwaiting: Bool { if case .awaiting = self { true } else { false } }

    /// - Parameters:
    ///   - found: a head of this owner that its history does not contain.
    ///   - known: the number of the newest head that it does.
    init(found: HeadMark, known: UInt64) {
        self = found.sequence > known ? .behind(known: known, found: found.sequence) : .forked(at: found.sequence)
    }
}

/// Compares the catalog's history with the heads that holders keep, before anything is built upon it. A catalog out of a
/// restored disk image, or one of two with the same key, would otherwise fork the history unseen. Heads are signed, so nobody
/// but the owner can bring this about.
///
/// Every node that holds a chunk is waited for, and asked by name if it is slow: a disk that sleeps takes some seconds. One that
/// is not there, or silent for `PlacementPolicy.headPatience`, is not. When nobody answers there is nothing to compare with,
/// and the work goes on: holders refuse what does not extend what they keep.
package actor HistoryGuard {
    private let context: OwnerContext
    private let survey: HeadSurvey
    private let storePatience: Duration?
    private let sparesDisks: Bool
    private var hasAsked = false
    /// Read before anybody is asked, so that a head which is put meanwhile makes no answer look old.
    private var acknowledged: [NodeID: UInt64]?

    /// - Parameters:
    ///   - storePatience: how long own stores are waited for, leaving out those that are busy already. If it is not
    ///     given, all are waited for until their deadlines.
    ///   - sparesDisks: lets own disks sleep. Only for a check that nothing is built upon.
    package init(_ context: OwnerContext, storePatience: Duration? = nil, sparesDisks: Bool = false) {
        self.storePatience = storePatience
        self.sparesDisks = sparesDisks
        self.context = context
        survey = HeadSurvey(context)
    }

    /// Reads the present history of the catalog that this one was copied from.
    package typealias Original = @Sendable () async -> [HeadMark]

    /// May be repeated: then those are asked that have become holders, or come back, since.
    package func check() async throws { try await check(orIn: nil) }

    /// - Parameter original: heads that it has signed since the copy are no rivals.
    /// - Throws: `HistoryError`, `CatalogError`.
    package func check(orIn original: Original?) async throws {
        try await context.requireAllSources()
        let spared = Set(context.stores.all.filter { sparesDisks && $0.store.site.isDisk }.map(\.id))
        let known = try await context.holdingNodes().subtracting(spared)
        if acknowledged == nil { acknowledged = try await context.catalog.acknowledgedHeads() }
        do {
            let stores = context.stores.attached.filter { $0.store.role != nil && !spared.contains($0.id) }
            if let storePatience {
                let prompt = stores.filter(\.status.answersPromptly)
                try await context.time.limit(storePatience) { [survey] in try await survey.ask(Set(prompt.map(\.id))) }
            } else {
                try await survey.ask(Set(stores.map(\.id)))
            }
            if hasAsked {
                try await survey.ask(known)
            } else {
                try await survey.askHolders(known, in: context)
                hasAsked = true
            }
        } catch is FabricError {
            try Task.checkCancellation()
        }
        try await suspectReverted()
        // Looked at last: what this owner itself signed meanwhile is in the catalog by then.
        let found = survey.found
        guard !found.isEmpty else { return }
        let head = try await context.catalog.head()
        guard found.contains(where: { $0.record.mark != head?.mark }) else { return }
        let newest = head?.sequence ?? 0
        let history = Set(try await context.catalog.history()).union(await original?() ?? [])
        guard let rival = found.map(\.record.mark).first(where: { !history.contains($0) }) else { return }
        throw HistoryError(found: rival, known: newest)
    }

    /// Checks only for a revert, and only the holders that have restarted since the last call.
    package func checkRestarted() async throws {
        let restarted = context.destinations.update { $0.takeRestarted() }.intersection(
            try await context.holdingNodes())
        guard !restarted.isEmpty else { return }
        acknowledged = try await context.catalog.acknowledgedHeads()
        try await survey.ask(restarted)
        try await suspectReverted()
    }

    private func suspectReverted() async throws(CatalogError) {
        for (node, head) in survey.kept.sorted(by: { $0.key < $1.key }) {
            guard let sequence = acknowledged?.removeValue(forKey: node), head?.sequence ?? 0 < sequence else {
                continue
            }
            // The listing of an own store tells exactly what it has lost.
            if context.destinations[node].kind.isJudgedBySilence {
                try await StoreCheck(context).suspect(reverted: node, to: head)
            }
            try await context.catalog.noteHead(sequence, keptBy: [], notBy: [node])
        }
    }
}

extension HistoryError: ExplainedError {
    /// What to do about a catalog that is not the newest.
    package static let advice =
        "if another machine uses this recovery phrase, stop it; then stop this node and run `quloud recover` to "
        + "bring this data directory up to date"
    /// The same for a catalog that has no history at all.
    package static let adviceWhenEmpty =
        "if another machine uses this recovery phrase, stop it; then stop this node and run `quloud fix catalog`"

    package var failure: Failure {
        switch self {
        case .behind(0, let found):
            Failure(
                .history, "this machine's catalog is empty, but holders have catalog head \(found)",
                hint: Self.adviceWhenEmpty)
        case .behind(let known, let found):
            other("holders have catalog head \(found), this machine has \(known)")
        case .forked(let head): other("holders have a different catalog head \(head)")
        case .ended(let head):
            Failure(
                .history, "cannot add to this history: catalog head \(head) has the highest possible number",
                hint: "for new backups, run `quloud init` with a new data directory; restores still work")
        case .awaiting(let sources): Self.waiting(for: sources)
        }
    }

    private static func waiting(for sources: [RecoverySource]) -> Failure {
        let options = sources.map { " --without \(Wording.argument($0.name))" }
        let command = "quloud recover" + options.joined()
        return Failure(
            .history,
            "the recovery has not heard from \(Wording.enumeration(sources.map(\.title))), which may have newer "
                + "backups; until then this node can restore, but not change its backups",
            hint: "`quloud status` says how to reach \(sources.count == 1 ? "it" : "them"); "
                + "if that is impossible, run `\(command)`")
    }

    private func other(_ what: String) -> Failure {
        Failure(
            .history,
            "another machine has backed up with this recovery phrase, or this data directory is an old copy "
                + "(\(what))", hint: Self.advice)
    }
}
