import QuloudCore
import QuloudCrypto

package struct RecoverResult: Sendable {
    package let headSequence: UInt64
    package let snapshots: [Snapshot]
    package let chunks: Int
    /// Chunks that no holder that answered has.
    package let missingChunks: Int
    package let replicas: Int
    /// Snapshots whose manifests no holder gave back: what they need is not looked after until one does.
    package let unlearnt: Int
    /// What some head leads to could not be read, and was given up.
    package let isListLost: Bool
    /// Holders that were connected, and own stores that were not away, which did not answer.
    package var unanswered: Set<NodeID> = []
    /// Members that hold chunks for others, and were not connected.
    package var offline: Set<NodeID> = []
    /// Those that connected only after it had begun to look for chunks.
    package var late: Set<NodeID> = []
    /// The ids of the sources whose catalog heads the recovered history covers.
    package var heard: Set<NodeID> = []
    /// The peers among them that have no head under this recovery phrase.
    package var headless: Set<NodeID> = []
    package var spread = ReplicaSpread()
}

/// Rebuilds a catalog from nothing but the owner's keys and a fabric: finds the newest valid head, checks its chain, reads
/// the manifests it leads to, and asks who holds their chunks.
package struct Recover: Sendable {
    private let context: OwnerContext
    private let observer: Observer
    private let withoutList: Bool
    private let withForgotten: Bool
    private let roster: @Sendable () -> Set<NodeID>
    private let early: @Sendable ([Snapshot]) async throws -> Void
    /// A machine that still backs up with this phrase may have a new head every time.
    private static let attemptsMax = 5

    /// - Parameters:
    ///   - members: the network's holders, if it has a list of them. A broker host gets that list while it recovers.
    ///   - early: gets all snapshots that were found, in order, before their chunks are looked for.
    ///   - withoutList: gives up what only lists lead to that cannot be read, instead of throwing `unreadable`.
    ///   - withForgotten: brings back snapshots, too, that lists of earlier heads name and the newest does not.
    package init(
        _ context: OwnerContext, observer: @escaping Observer, withoutList: Bool = false, withForgotten: Bool = false,
        members: @escaping @Sendable () -> Set<NodeID> = { [] },
        early: @escaping @Sendable ([Snapshot]) async throws -> Void = { _ in }
    ) {
        roster = members
        self.context = context
        self.observer = observer
        self.withoutList = withoutList
        self.withForgotten = withForgotten
        self.early = early
    }

    package func run() async throws -> RecoverResult {
        var attempts = 0
        while true {
            attempts += 1
            let here = try await connectedHolders()
            let (recovered, givenUp) = try await context.destinations.awaiting(here) { try await run(among: here) }
            var result = recovered
            let late = try await LateHolders(context, members: members, besides: here)
            result.unanswered.formUnion(givenUp.union(late.unanswered))
            result.offline = members.subtracting(here).subtracting(late.connected)
            result.late = late.connected
            let answering = result.heard.union(late.heard)
            let headless = context.headlessSources(result.headless.union(late.headless), among: answering)
            result.heard = context.sources(among: answering)
            // The owner goes on with this phrase, whatever an intruder has put in its place.
            result.headless = withForgotten ? [] : headless
            guard let head = late.unknownHead else { return result }
            guard attempts < Self.attemptsMax else { throw HistoryError(found: head, known: result.headSequence) }
            let text = "found on a holder that came online late; recovering again, since it may list newer snapshots"
            observer(.note(Note(.restoreOutdated, subject: "catalog head \(head.sequence)", text)))
        }
    }

    /// An intruder can have signed anything. What a newer version has written looks the same, so it takes both.
    private var skipsMalformed: Bool { withForgotten && withoutList }

    private static func isMalformed(_ error: any Error) -> Bool {
        error is SealError || error is WireError || error is ManifestError
    }

    private var members: Set<NodeID> { roster().subtracting([context.ownNode].compactMap(\.self)) }

    /// A holder whose disk sleeps announces itself late, but answers a greeting at once.
    private func connectedHolders() async throws -> Set<NodeID> {
        let start = context.time.uptime
        while true {
            let outages = context.client.outagesFromNow()
            let announced = Set(try await Discovery(context).holders().map(\.node))
            let strangers = context.settings.strangers?.listed.sorted().prefix(Roster.membersMax) ?? []
            let unheard = members.union(strangers).subtracting(announced)
            let here = announced.union(await Greeting(context).ask(unheard.sorted()).keys)
            guard outages.peersAreReconnecting, context.time.uptime - start < RecoveryWait.timeout else { return here }
            try await context.time.sleep(for: RecoveryWait.reconnectTime / 2)
        }
    }

    private func run(among here: Set<NodeID>) async throws -> RecoverResult {
        if let note = context.clock.warning("the recovery") { observer(.note(note)) }
        let (heads, survey) = try await heads(expecting: here)
        let (earlier, heard) = (survey.earlier, Set(survey.kept.keys))
        guard let highest = heads.first ?? earlier.first else { throw RecoverError.noHead }
        // Whoever stole these words could have said so, too.
        if !withForgotten, heads.contains(where: { successor(to: $0.head) != nil }) { throw RecoverError.replaced }
        let learner = ChunkLearner(context, holders: here)
        var (branches, unread, malformed) = try await branches(of: heads, learner: learner)
        for found in earlier {
            // Whatever it named that is still there came with a later one.
            if let list = try? await list(of: found.head, learner: learner) { branches.append((found, list)) }
            try Task.checkCancellation()
        }
        if branches.isEmpty, let branch = try await earlierBranchInStores(learner: learner) { branches = [branch] }
        // Whatever is signed next tells holders to let go of the heads that it follows, and so of their snapshots.
        if let lost = unread.first, !withoutList {
            throw RecoverError.unreadable(head: lost.head.sequence, readable: branches.first?.found.head.sequence)
        }
        // No catalog can work with a malformed head.
        let usable = heads.first { !malformed.contains($0.record.mark) } ?? branches.first?.found
        guard let newest = skipsMalformed ? usable : highest else {
            throw RecoverError.foreign(head: highest.head.sequence)
        }
        let known = Set(heads.map(\.record.mark) + branches.flatMap(\.list.history) + previous(of: heads))
        var result = try await rebuild(branches, without: unread, after: newest, known: known, learner: learner)
        result.heard = heard
        result.headless = survey.headless.intersection(heard)
        result.spread = await learner.spread
        for store in context.stores.all where !heard.contains(store.id) && !store.isAway {
            observer(.note(Note(.recoveryGap, subject: "store \(store.store.name)", store.silence)))
            result.unanswered.insert(store.id)
        }
        result.unanswered.formUnion(await learner.silentStores.keys)
        return result
    }

    /// Every head that nodes keep, newest first. Each node's word counts once, and everybody who announced itself is waited
    /// for: one node must not hide what an honest one keeps. So is the head that this machine signed itself, if it did.
    private func heads(expecting here: Set<NodeID>) async throws -> (newest: [HeadSurvey.Found], HeadSurvey) {
        let survey = HeadSurvey(context, wantsEarlier: withForgotten)
        try await survey.askStores(withSources: true)
        try await survey.askAll(expecting: here, others: context.settings.placement.discovery * 2)
        let unheard = context.stores.all.filter { !survey.missing(of: [$0.id]).isEmpty }
        var heads = survey.found
        if heads.isEmpty, survey.earlier.isEmpty {
            guard unheard.isEmpty else { throw RecoverError.storesUnread(Failure(unread: unheard)) }
            if let silence = survey.silence(of: here) { throw RecoverError.unanswered(silence) }
        }
        if let own = try await context.catalog.head(), !heads.contains(where: { $0.record == own }),
            let head = try? CatalogHead.verified(own.bytes), !heads.isEmpty
        {
            heads.append(HeadSurvey.Found(head: head, record: own, nodes: []))
        }
        return (heads.sorted { HeadSurvey.rank($0) > HeadSurvey.rank($1) }, survey)
    }

    /// One store has no other holder beside it that could have an older list.
    private func earlierBranchInStores(learner: ChunkLearner) async throws -> Branch? {
        let survey = HeadSurvey(context, wantsEarlier: true)
        try await survey.askStores(withSources: true)
        for found in survey.earlier {
            if let list = try? await list(of: found.head, learner: learner) { return (found, list) }
            try Task.checkCancellation()
        }
        return nil
    }

    /// A head names the one before it.
    private func previous(of heads: [HeadSurvey.Found]) -> [HeadMark] {
        heads.filter { $0.head.sequence > 1 }.map {
            HeadMark(sequence: $0.head.sequence - 1, hash: $0.head.previous)
        }
    }

    private typealias Branch = (found: HeadSurvey.Found, list: SnapshotList)

    /// The newest head whose list can be read; and where the history forked, those of the other branches, since all of it is
    /// the owner's. A head that a newer one's list names is no branch of its own. What only an unread list leads to is lost
    /// with it.
    private func branches(
        of heads: [HeadSurvey.Found], learner: ChunkLearner
    ) async throws -> (read: [Branch], unread: [HeadSurvey.Found], malformed: Set<HeadMark>) {
        var branches: [Branch] = []
        var unread: [HeadSurvey.Found] = []
        var malformed: Set<HeadMark> = []
        // This machine knows the snapshots of the heads that it signed.
        let own = Set(try await context.catalog.history())
        var named: Set<HeadMark> = []
        for found in heads where !named.contains(found.record.mark) {
            do {
                let list = try await list(of: found.head, learner: learner)
                named.formUnion(list.history)
                branches.append((found, list))
            } catch let error as ChunkUnavailable {
                if let list = try await listInCatalog(of: found) {
                    named.formUnion(list.history)
                    branches.append((found, list))
                    continue
                }
                if !own.contains(found.record.mark) { unread.append(found) }
                let advice = error.hint.map { "; \($0)" } ?? ""
                warn(found, "no holder returned the snapshot list: \(error.failure.message)\(advice)")
            } catch  where Self.isMalformed(error) {
                // To go on without it would give up what a newer version backed up.
                guard skipsMalformed else { throw RecoverError.foreign(head: found.head.sequence) }
                malformed.insert(found.record.mark)
                warn(found, "skipped, because it cannot be read; replace the recovery phrase before you back up")
            }
        }
        for branch in branches.dropFirst() where !Self.isAncestor(branch.found.head, of: unread.map(\.head)) {
            warn(
                branch.found,
                "the history forked here because this recovery phrase was used in two places; recovering the "
                    + "snapshots of both branches")
        }
        return (branches, unread, malformed)
    }

    /// A recovery that awaits sources has the list of its head already, whether or not the source of that is still here.
    private func listInCatalog(of found: HeadSurvey.Found) async throws -> SnapshotList? {
        let catalog = context.catalog
        guard try await catalog.head() == found.record, try await !catalog.awaitedSources().isEmpty else { return nil }
        let log = try await catalog.custody().log
        let tail = try await catalog.leaves(from: log.tail, limit: CustodyLeaves.count).map(\.bytes)
        return SnapshotList(
            snapshots: try await catalog.allSnapshots(),
            history: try await catalog.history().filter { $0 != found.record.mark }, ring: [],
            custody: CustodyPart(log: log, tail: tail))
    }

    /// The head right below one whose list cannot be read is no branch.
    private static func isAncestor(_ head: CatalogHead, of unread: [CatalogHead]) -> Bool {
        unread.contains { $0.sequence > head.sequence }
    }

    private func warn(_ found: HeadSurvey.Found, _ text: String) {
        observer(.note(Note(.recoveryGap, subject: "catalog head \(found.head.sequence)", text)))
    }

    /// - Parameter known: every head that what is signed next comes after, whichever the snapshots are from.
    private func rebuild(
        _ branches: [Branch], without unread: [HeadSurvey.Found], after newest: HeadSurvey.Found, known: Set<HeadMark>,
        learner: ChunkLearner
    ) async throws -> RecoverResult {
        var found = self.snapshots(in: branches)
        if withForgotten {
            // Stores and holders keep about one head a day, so some are known only to the catalog.
            let holders = context.destinations.nodes { $0.recovery == .awaited }
            let more = try await ForgottenSearch(context).retrievable(besides: found, holders: Set(holders))
            found = (found + more).inHistoryOrder
        }
        try await early(found)
        var unlearnt: Set<SnapshotID> = []
        // What newer ones say of a chunk is what holds.
        for snapshot in found.reversed().membersFirst {
            do {
                try await learner.learn(snapshot)
            } catch let error as ChunkUnavailable {
                unlearnt.insert(snapshot.id)
                observer(
                    .note(
                        Note(
                            .recoveryGap, subject: "snapshot \(snapshot.id.short)",
                            "cannot fetch the snapshot's file list (chunk \(error.chunk.short))")))
            } catch  where skipsMalformed && Self.isMalformed(error) {
                found.removeAll { $0.id == snapshot.id }
                let text = "skipped, because its file list is malformed"
                observer(.note(Note(.recoveryGap, subject: "snapshot \(snapshot.id.short)", text)))
            }
        }
        for lost in unread { warn(lost, "abandoning the snapshots that appear only in the missing snapshot list") }
        // What this machine knew stays; unless history went on from there: what a later list lacks was forgotten.
        let own = try await context.catalog.head()?.mark
        let isOutdated = branches.contains { branch in own.map(branch.list.history.contains) ?? false }
        let snapshots = isOutdated ? found : SnapshotList.joining([found, try await context.catalog.allSnapshots()])
        let history = known.union(try await context.catalog.history())
        try await context.catalog.replace(
            snapshots: snapshots, unlearnt: unlearnt, head: newest.record, history: history.sorted(),
            custody: try await custody(of: branches.map(\.list.custody)))
        try await context.catalog.noteHead(newest.record.sequence, keptBy: newest.nodes, notBy: [])
        try await learnCustody(learner)
        let (chunks, missing, replicas) = await learner.counts
        return RecoverResult(
            headSequence: branches.first?.found.head.sequence ?? newest.head.sequence, snapshots: snapshots,
            chunks: chunks, missingChunks: missing,
            replicas: replicas, unlearnt: unlearnt.count, isListLost: !unread.isEmpty)
    }

    private func snapshots(in branches: [Branch]) -> [Snapshot] {
        let lists = branches.map(\.list.snapshots)
        guard withForgotten else { return SnapshotList.joining(lists).inHistoryOrder }
        let versions = EarlierVersions(in: lists)
        for (version, original) in versions.originals.sorted(by: { $0.key < $1.key }) {
            let text = "was rewritten or re-encrypted; its earlier version is back as snapshot \(version.short)"
            observer(.note(Note(.recoveryGap, subject: "snapshot \(original.short)", text)))
        }
        return SnapshotList.joining(versions.lists).inHistoryOrder
    }

    /// The log goes on as the newest branch has it. What only others say, and what was yet to be said here, is proposed again.
    private func custody(of branches: [CustodyPart]) async throws -> CustodyAddition? {
        // Reading the same log again could fail where it has succeeded before.
        if branches.count == 1, try await !context.catalog.awaitedSources().isEmpty,
            try await context.catalog.custody().log == branches[0].log
        {
            return nil
        }
        let (lacking, same) = (try await lacking(in: branches), try await knownEntries(of: branches.first))
        let own = try await context.catalog.proposals(limit: .max)
        let waiting = (lacking + own.map(\.entry)).compactMap(\.carriedOver)
        return branches.first?.beginning(by: context.keys, waiting: waiting, replacing: own.last?.number, known: same)
    }

    private func lacking(in branches: [CustodyPart]) async throws -> [CustodyEntry] {
        guard let newest = branches.first else { return [] }
        var lacking: [CustodyEntry] = []
        for other in branches.dropFirst() {
            do {
                lacking += try await newest.entries(lacking: other, ChunkFetcher(context))
            } catch let error as ChunkUnavailable {
                warnOfLog("cannot fetch the entries from another branch of the history (chunk \(error.chunk.short))")
            }
        }
        return lacking
    }

    /// How many entries this catalog has of a log already. Where any is damaged, all are read again.
    private func knownEntries(of part: CustodyPart?) async throws -> UInt64 {
        let fetcher = ChunkFetcher(context)
        guard let part, let own = try? await VerifyCustody(context).run(), own.places.isEmpty,
            let here = try? await own.book.log.shelf.content(open: fetcher.bytes).leaves,
            let found = try? await part.log.shelf.content(open: fetcher.bytes).leaves
        else { return 0 }
        return UInt64(zip(here, found).prefix { $0 == $1 }.count * CustodyLeaves.count)
    }

    private func learnCustody(_ learner: ChunkLearner) async throws {
        do {
            try await LearnCustody(context, learner).run()
        } catch let error as ChunkUnavailable {
            warnOfLog("cannot fetch part of the log (chunk \(error.chunk.short))")
            if withoutList { try await context.catalog.noteCustodyLearnt() }
        } catch let error as CustodyError {
            warnOfLog(error.failure.message)
        }
    }

    private func warnOfLog(_ text: String) {
        observer(.note(Note(.recoveryGap, subject: "custody log", text)))
    }

    private func successor(to head: CatalogHead) -> HeadKey? { (try? context.keys.content(of: head))?.successor }

    /// What a head leads to.
    private func list(of head: CatalogHead, learner: ChunkLearner) async throws -> SnapshotList {
        let content = try context.keys.content(of: head)
        // Read first: a list that nobody gives back is not wanted any more, and must not be missed for ever.
        let list = try await ChunkFetcher(context).snapshotList(in: content)
        try await context.vaults.join(list.ring)
        try await learner.learn(listIn: content)
        return list
    }
}
