import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Gathers the facts from the catalog, without the network.
    /// - Parameter unreachable: holders that cannot be asked now, whatever they answered last.
    package func recoverability(without unreachable: Set<NodeID> = []) async throws -> Recoverability {

        let survey = try await RestoreSurvey(context, without: unreachable)
        let snapshots = try await context.catalog.snapshots()
        let ring = snapshots.isEmpty ? nil : try await context.vaults.all()
        let references = try await custodyCensus(survey)
        var facts: [RecoverabilityFacts] = []
        var vaults: [String: RecoverabilityFacts] = [:]
        func addToVault(_ whole: RecoverabilityFacts, of snapshot: Snapshot) {
            guard let vault = ring?.epochs.first(where: { $0.id == snapshot.manifest.epoch })?.name else { return }
            let list = survey.facts(content: [:], index: references.vaults[vault] ?? [:])
            vaults[vault, default: RecoverabilityFacts(.vault, vault, list, context.settings)].include(whole)
        }
        let (groups, records) = (snapshots.filter { !$0.isOfObject }.bySeries, try await SeriesRecords(context))
        let newest = groups.compactMap(\.last)
        for (own, snapshot) in zip(groups, newest) {
            let census = try await survey.census(of: snapshot)
            let copies = survey.facts(content: census.content, index: census.manifest)
            let name = snapshot.seriesName(among: newest)
            var whole = RecoverabilityFacts(
                name == snapshot.notes.set ? .set : .folders, name, copies, settings(of: snapshot))
            whole.isExact = census.isExact
            records.describe(own, in: &whole, of: self)
            facts.append(whole)
            for (path, content) in census.databases.sorted(by: { $0.key < $1.key }) {
                var database = whole
                (database.kind, database.name) = (.database, PathText.text(snapshot.base.appending(path)))
                (database.copies.content, database.source) = (content, nil)
                facts.append(database)
            }
            addToVault(whole, of: snapshot)
        }
        for folder in ObjectFolder.all(in: snapshots) {
            let whole = try await folder.facts(survey, wanting: context.settings)
            facts.append(whole)
            addToVault(whole, of: folder.newest[0])
        }
        let added = try await extensionFacts()
        facts += logFacts(references.logs, waiting: added.unsentLogs, survey)
        facts += vaults.values.sorted { $0.name < $1.name }
        return Recoverability(
            facts, all: try await survey.censusDuringOutage(), keys: added.keys,
            keptUntil: try await context.firstLeaseEnd(), site: context.settings.site,
            stores: context.stores.all.map(\.store))
    }

    /// The settings that the chunks of a snapshot are stored by.
    package func settings(of snapshot: Snapshot) -> OwnerSettings {
        var settings = sets.all.first { $0.name == snapshot.notes.set }?.placing(context.settings) ?? context.settings
        settings.reach = snapshot.notes.reach
        return settings
    }

    func isScheduled(_ set: String) -> Bool { sets.all.contains { $0.name == set && $0.schedule != nil } }

    struct CustodyCensus {
        var logs: [String: (copies: CopyCensus, newest: Timestamp)] = [:]
        var vaults: [String: CopyCensus] = [:]
    }

    func custodyCensus(_ survey: RestoreSurvey) async throws -> CustodyCensus {
        var census = CustodyCensus()
        // A log that a recovery has not read completely yet cannot be listed. `custodyProblem` reports that.
        guard try await context.catalog.custody().isLearnt else { return census }
        try await context.catalog.liveReferences { references in
            var logs: [String: [LogBatch]] = [:]
            for reference in references {
                switch reference.subject {
                case .eventLog(let batch), .orphanedBatch(let batch): logs[batch.name, default: []].append(batch)
                case .vaultList(let vault):
                    census.vaults[vault, default: [:]].add(try await survey.counter.census(of: reference.chunks))
                case .custodyLog, .share: break
                }
            }
            for (name, batches) in logs {
                var log = census.logs[name] ?? ([:], Timestamp(milliseconds: .min))
                log.copies.add(try await survey.counter.census(of: batches.flatMap(\.chunks)))
                log.newest = batches.map(\.times.upperBound).reduce(log.newest, max)
                census.logs[name] = log
            }
        }
        return census
    }

    private func logFacts(
        _ stored: [String: (copies: CopyCensus, newest: Timestamp)], waiting: Set<String>, _ survey: RestoreSurvey
    ) -> [RecoverabilityFacts] {
        stored.sorted { $0.key < $1.key }.map { name, log in
            var facts = RecoverabilityFacts(.log, name, survey.facts(content: log.copies), context.settings)
            (facts.isWhole, facts.wholeAt) = (!waiting.contains(name), log.newest)
            return facts
        }
    }

    func custodyProblem() async throws -> String? {
        guard try await !context.catalog.custody().isLearnt else { return nil }
        return "the custody log has not been recovered completely, so event logs, shares and vaults are not monitored"
    }
}

extension RecoverabilityFacts {
    /// A vault is as recoverable as the worst of its backups.
    fileprivate mutating func include(_ backup: RecoverabilityFacts) {
        if backup.settings.reach.includesMembers {
            copies.content.add(backup.copies.content)
        } else {
            copies.contentOfStores.add(backup.copies.content)
        }
        copies.index.add(backup.copies.index)
        isExact = isExact && backup.isExact
        isWhole = isWhole && backup.isWhole && backup.shrunk.isEmpty
        wholeAt = [wholeAt, backup.wholeAt].compactMap(\.self).min()
    }
}
