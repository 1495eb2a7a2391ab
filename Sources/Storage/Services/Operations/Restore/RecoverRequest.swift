import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud recover`: the catalog of an owner whose key is here, from what holders keep. Nobody asks it of a node that runs.
package struct RecoverRequest: Operation {
    package static let name = "recover"
    package static let fabricNeed = FabricNeed.always

    /// Goes on with the history when no holder has the list of its snapshots any more.
    package var withoutList: Bool
    /// Brings back forgotten snapshots, too, as far as holders remember them.
    package var withForgotten: Bool
    /// What is restored before anything else.
    package var first: RestoreRequest?
    /// How long holders that are missing are waited for.
    package var waitSeconds = 0.0
    /// The ids of the sources that the owner gave up in the catalog that this recovery replaces.
    package var givenUp: [String]?

    package init(
        withoutList: Bool = false, withForgotten: Bool = false, first: RestoreRequest? = nil, wait: Duration = .zero
    ) {
        self.withoutList = withoutList
        self.withForgotten = withForgotten
        self.first = first
        waitSeconds = wait.inSeconds
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RecoverReport {
        let owner = try node.owner()
        var wait = HolderWait(owner.context, node.friends, for: waitSeconds, emit: emit)
        var reconnecting = ReconnectWait(owner.context, observer: OperationEvent.observer(emit))
        let start = owner.context.time.uptime
        let early = Latest<Result<RestoreReport, Failure>?>(nil)
        while true {
            // Whoever comes during the attempt is news, too.
            try await wait.lookAround()
            do {
                let result = try await attempt(in: node, early: early, emit: emit)
                if await owner.openStoresOfEarlierPhrases() { continue }
                if try await result.mayGainFromHolders(in: owner.context), try await wait.untilAnotherCame() {
                    continue
                }
                var report = RecoverReport(result, first: early.value, took: owner.context.time.uptime - start)
                try await report.addSources(of: result, in: node)
                let isShort = !result.isWhole || report.missingReplicas != nil || report.awaited != nil
                if isShort, try await reconnecting.helps(after: result) { continue }
                return report
            } catch let error as RecoverError where error != .replaced {
                if try await reconnecting.helps(after: error, among: node.otherMembers) { continue }
                guard try await wait.untilWorthRetrying() else { throw error }
            }
        }
    }

    /// - Parameter early: what has come of `first`. Once that has succeeded, no attempt repeats it.
    private func attempt(
        in node: NodeServices, early: Latest<Result<RestoreReport, Failure>?>, emit: @escaping Emit
    ) async throws -> RecoverResult {
        try await node.owner().recover(
            withoutList: withoutList, withForgotten: withForgotten,
            givenUp: Set((givenUp ?? []).compactMap { NodeID(hex: $0) }), members: { node.otherMembers },
            observer: OperationEvent.observer(emit)
        ) { snapshots in
            guard let first, (try? early.value?.get()) == nil else { return }
            early.set(try await first.early(in: node, among: snapshots, emit: emit))
        }
    }
}

extension NodeServices {
    fileprivate var otherMembers: Set<NodeID> { Set(friends.roster?.names.keys.map(\.self) ?? []).subtracting([node]) }
}

extension RecoverResult {
    fileprivate var isWhole: Bool { missingChunks == 0 && unlearnt == 0 && !isListLost }

    /// A set that stays off the members is missing however many of them come. Then only the holders that the history
    /// names are worth waiting for.
    fileprivate func mayGainFromHolders(in context: OwnerContext) async throws -> Bool {
        guard !isWhole else { return false }
        guard unlearnt == 0, !isListLost, snapshots.contains(where: { !$0.notes.reach.includesMembers }) else {
            return true
        }
        let entries = try await context.catalog.recovery()?.entries ?? []
        let holders = Set(entries.filter { $0.source.kind == .member }.map(\.source.id))
        return holders.isEmpty || !holders.isSubset(of: heard.subtracting(unanswered).subtracting(late))
    }
}

extension RestoreRequest {
    /// Before the rest of the catalog is there. That it fails, for a path that is not there perhaps, must not end the recovery.
    fileprivate func early(
        in node: NodeServices, among snapshots: [Snapshot], emit: @escaping Emit
    ) async throws -> Result<RestoreReport, Failure> {
        do {
            let report = try await run(in: node, among: snapshots, emit: emit)
            let text =
                "restored \(Wording.count(report.files, "file")) to \(report.target); recovering the rest of the "
                + "catalog"
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
            return .success(report)
        } catch {
            try Task.checkCancellation()
            let failure = Failure(explaining: error)
            emit(
                .note(
                    NoteReport(
                        isWarning: true, isNews: true, text: "--first: \(failure.message); continuing with the recovery"
                    )
                ))
            return .failure(failure)
        }
    }
}

extension RecoverReport {
    fileprivate init(_ result: RecoverResult, first: Result<RestoreReport, Failure>?, took: Duration) {
        self.init(
            headSequence: Int(clamping: result.headSequence), snapshots: result.snapshots.count,
            chunks: result.chunks, missingChunks: result.missingChunks, replicas: result.replicas,
            seconds: took.inSeconds, unlearntSnapshots: result.unlearnt, listLost: result.isListLost,
            first: try? first?.get())
        newestSnapshotAt = result.snapshots.last?.createdAt.milliseconds
        if case .failure(let failure) = first { firstProblem = failure.message }
    }

    /// What the recovery has found out about the holders and stores, and which of them it still awaits.
    fileprivate mutating func addSources(of result: RecoverResult, in node: NodeServices) async throws {
        let owner = try node.owner()
        let context = owner.context
        keptUntil = try await context.firstLeaseEnd()?.milliseconds
        if !result.unanswered.isEmpty { unanswered = try await node.names(of: result.unanswered.sorted()) }
        if !result.offline.isEmpty { offline = try await node.names(of: result.offline.sorted()) }
        let damaged = context.stores.all.filter { $0.holder?.heads.newestDamaged ?? 0 > result.headSequence }
        if !damaged.isEmpty { damagedStores = damaged.map(\.store.name) }
        awaited = try await owner.awaitedSources()
        let missing = try await owner.missingReplicas(in: result)
        if missing > 0 { missingReplicas = missing }
        if try await context.catalog.isReplaced(context.keys.headKey) { isPhraseReplaced = true }
    }
}
