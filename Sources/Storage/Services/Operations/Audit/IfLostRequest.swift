import QuloudCore
import QuloudOwner

/// `quloud status --if-lost`: the files of the newest backups that a loss would take.
package struct IfLostRequest: Operation {
    package static let name = "if-lost"
    package static let fabricNeed = FabricNeed.ifIncomplete
    package static let (thisMachine, thisSite, breakIn) = ("this-machine", "this-site", "break-in")
    /// Keeps the report small. The counts cover all files.
    private static let listedMax = 100_000

    /// A holder, an own store, "this-machine", "this-site" or "break-in".
    package var lost: String

    package init(_ lost: String) { self.lost = lost }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> IfLostReport {
        let owner = try node.owner()
        await owner.context.stores.lookAgain.value()
        let machine = await node.machineStatus()
        if node.isRunning { await node.checkHolders() }
        // Finds holders that were reverted. Status has a finding for a history that is not the newest.
        if node.isRunning, machine.isBrokerAway != true { try? await HistoryGuard(owner.context).check() }
        let summary = try await owner.context.catalog.summary()
        let holders = HolderStates(summary, in: owner.context)
        let (named, losesMachine) = try await gone(holders, node)
        let onOwnDisks = holders.stores.filter(\.value.sharesDisk).keys
        let gone = named.union(losesMachine ? holders.onThisMachine.union(onOwnDisks) : [])
        let holding = summary.byNode.filter { $0.replicas.counting > 0 }.map(\.node.id)
        // Without broker and links no holder can be asked, so the forecast rests on the last observation.
        let unlinked = machine.links == nil ? [] : try await owner.unreachableHolders(from: machine, of: node)
        let offline = (holding + holders.stores.keys.sorted()).filter {
            holders.offline.contains($0) || unlinked.contains($0)
        }
        var report = IfLostReport(
            lost: lost, holders: try await node.names(of: gone.sorted()), losesMachine: losesMachine,
            offlineHolders: try await node.names(of: offline.filter { !gone.contains($0) }))
        let survey = try await RestoreSurvey(owner.context, without: gone.union(unlinked))
        let hostLoss = await HostLoss(of: gone, holders: holding.filter { !offline.contains($0) }, in: node)
        var withoutRelay: RestoreSurvey?
        if let hostLoss, !losesMachine {
            report.unreachableHolders = try await node.names(of: hostLoss.unreachable.sorted())
            report.remedy = hostLoss.remedy
            withoutRelay = try await RestoreSurvey(
                owner.context, without: gone.union(unlinked).union(hostLoss.unreachable))
        }
        var room = Self.listedMax
        let all = try await owner.context.catalog.snapshots()
        // The files of a folder that has shrunk are only in its last whole snapshot.
        let newest = all.newestOfEach
        for snapshot in newest.flatMap({ $0.baselines(among: all) + [$0] }) {
            let index = survey.facts(content: [:], index: try await survey.census(of: snapshot).manifest).index
            var backup = IfLostReport.Backup(
                name: snapshot.seriesName(among: newest), snapshot: snapshot.id.description,
                createdAt: snapshot.createdAt.milliseconds,
                isIndexLost: !index.keys.allSatisfy(\.isRestorable))
            try await survey.unrestorableFiles(
                of: snapshot, ManifestReader(owner.context), isIndexLost: losesMachine && backup.isIndexLost
            ) { path, size in
                backup.lostFiles += 1
                backup.lostBytes += size
                if backup.paths.count < room { backup.paths.append(RawText(bytes: snapshot.base.appending(path))) }
            }
            var unavailable = 0
            try await withoutRelay?.unrestorableFiles(of: snapshot, ManifestReader(owner.context), isIndexLost: false) {
                _, _ in
                unavailable += 1
            }
            if unavailable > backup.lostFiles { backup.blockedFiles = unavailable - backup.lostFiles }
            room -= backup.paths.count
            report.backups.append(backup)
        }
        let isHistoryLost = losesMachine && !survey.facts(content: [:]).index.keys.allSatisfy(\.isRestorable)
        let logs = try await owner.custodyCensus(survey).logs.filter {
            isHistoryLost || !$0.value.copies.keys.allSatisfy(\.isRestorable)
        }
        let facts = try await owner.extensionFacts(without: gone.union(unlinked))
        report.logs = Set(logs.keys).union(losesMachine ? facts.unsentLogs : []).sorted()
        report.keys = facts.keys.filter { !$0.isObtainable }
        return report
    }

    private func gone(_ holders: HolderStates, _ node: NodeServices) async throws -> (Set<NodeID>, losesMachine: Bool) {
        switch lost {
        case Self.thisMachine: return ([], true)
        case Self.breakIn:
            // Peers refuse an intruder's deletions only under a deletion lock.
            let context = try node.owner().context
            let peers = context.settings.guardFor > .zero ? [] : try await context.holdingNodes()
            let erasable = context.stores.all.filter { !$0.survivesBreakIn(at: context.time.now) }
            return (peers.union(erasable.map(\.id)), true)
        case Self.thisSite:
            guard try !node.owner().context.settings.site.isEmpty || !holders.stores.isEmpty else {
                throw Failure(
                    .usage, "cannot determine which holders are at this site: this machine has no label",
                    hint: "set the same `[node] label` on all machines at this site")
            }
            return (holders.atThisSite, true)
        default:
            let named = try await node.holders(called: lost)
            return (named.subtracting([node.node]), named.contains(node.node))
        }
    }
}

package struct IfLostReport: Codable, Sendable, Equatable {
    package struct Backup: Codable, Sendable, Equatable {
        /// The backup set, or the folders of a backup without one.
        package var name: String
        /// Its newest snapshot, or the last whole one if a folder has shrunk since.
        package var snapshot: String
        package var createdAt: Int64
        /// The snapshot could no longer be found with the recovery phrase.
        package var isIndexLost: Bool
        package var lostFiles = 0
        package var lostBytes: Int64 = 0
        /// Files that would still be stored, but only at `unreachableHolders`; nil if there are none.
        package var blockedFiles: Int?
        /// The lost files; at most 100,000 in the whole report.
        package var paths: [RawText] = []
    }
    /// The argument of `--if-lost`.
    package var lost: String
    /// The holders that are assumed to be lost.
    package var holders: [String]
    package var losesMachine: Bool
    /// Other holders that do not count, because they are offline now.
    package var offlineHolders: [String]
    /// If the broker host is lost: the holders that are not known to be reachable without it; nil if there are none.
    package var unreachableHolders: [String]?
    /// How to reach them without the broker host.
    package var remedy: String?
    package var backups: [Backup] = []
    /// Event logs that would lose events.
    package var logs: [String] = []
    /// Entitled people who could no longer obtain the key to a vault.
    package var keys: [KeyAccess] = []
}
