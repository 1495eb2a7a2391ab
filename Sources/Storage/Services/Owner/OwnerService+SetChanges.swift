import QuloudCore
import QuloudOwner

/// Has the history follow the configuration: a set's new name, and its changed destinations.
///
/// The configuration says what is wanted, and each step can be repeated. So a change that is made while no destination
/// is there, or that a crash interrupts, is completed later.
extension OwnerService {
    /// Returns how many snapshots were changed.
    /// - Parameter sets: nil for all.
    @discardableResult
    package func followSets(_ sets: [BackupSet]? = nil, observer: @escaping Observer) async throws -> Int {
        var count = 0
        for set in sets ?? self.sets.all {
            let behind = try await context.catalog.allSnapshots().filter(set.isAhead)
            guard !behind.isEmpty else { continue }
            for former in Set(behind.map(\.notes.set)).subtracting([set.name]).sorted() {
                try await moveRecords(from: former, to: set.name)
            }
            try await context.catalog.keep(nil, as: .narrowing, of: set.name)
            try await widen(behind, to: set.reach, naming: set.name, observer)
            count += behind.count
        }
        for set in sets ?? self.sets.all {
            let retry = self.sets.narrowingRetries.value[set.name]
            if let retry, retry.reach == set.reach, context.time.uptime < retry.uptime { continue }
            do { count += try await narrow(set, observer) } catch is ChunkUnavailable {
                // A snapshot whose manifest is out of reach keeps its destinations, and must not hold up a backup.
                self.sets.narrowingRetries.update { $0[set.name] = (set.reach, context.time.uptime + .seconds(3600)) }
            }
        }
        return count
    }

    private func narrow(_ set: BackupSet, _ observer: @escaping Observer) async throws -> Int {
        let wider = try await context.catalog.allSnapshots().filter {
            set.owns($0) && !set.reach.covers($0.notes.reach)
        }
        let record = try await context.observed(NarrowingRecord.self, of: set.name)
        let new = wider.filter { record?.reach != set.reach || record?.snapshots.contains($0.id) != true }
        var isProvisional = record?.isProvisional == true
        let isSettlingDue = isProvisional && sets.runningReaches.value.isEmpty
        guard !new.isEmpty || isSettlingDue else { return 0 }
        let narrowing = NarrowReach(context)
        let plan = try await narrowing.plan(new, keeping: set.reach)
        if !plan.isEmpty || isSettlingDue {
            // Also between two slices of a backup, because that is when a repair would send the history.
            isProvisional = try await taking(.pruning, observer) { _ in
                let running = sets.runningReaches.value
                try await narrowing.apply(plan, besides: running)
                return !running.isEmpty
            }
        }
        let groups = Dictionary(grouping: new.filter { plan[$0.id] != nil }) { plan[$0.id] ?? .everywhere }
        for (reach, group) in groups.sorted(by: { $0.key.tags.lexicographicallyPrecedes($1.key.tags) }) {
            try await annotate(group, observer: observer) { $0.reach = reach }
        }
        try await context.keep(
            NarrowingRecord(to: set.reach, snapshots: Set(wider.map(\.id)), isProvisional: isProvisional), of: set.name)
        return plan.count
    }

    /// Gives a store the place of another one in every snapshot, whether or not its set still goes there.
    package func inherit(from old: NodeID, to new: NodeID, observer: @escaping Observer) async throws {
        let behind = try await context.catalog.allSnapshots().going(to: old).filter {
            !$0.notes.reach.includes(store: new)
        }
        guard !behind.isEmpty else { return }
        for set in sets.all { try await exemptFromNarrowing(behind, of: set) }
        try await widen(behind, to: .only(stores: [new], members: false), naming: nil, observer)
    }

    /// Narrowing would take the new store from them again, because it does not have them yet.
    private func exemptFromNarrowing(_ snapshots: [Snapshot], of set: BackupSet) async throws {
        let narrow = snapshots.filter { set.owns($0) && set.reach.covers($0.notes.reach) }.map(\.id)
        guard !narrow.isEmpty else { return }
        let record = try await context.observed(NarrowingRecord.self, of: set.name)
        let done = record.flatMap { $0.reach == set.reach ? $0.snapshots : nil } ?? []
        try await context.keep(
            NarrowingRecord(to: set.reach, snapshots: done.union(narrow), isProvisional: record?.isProvisional == true),
            of: set.name)
    }

    private func widen(
        _ snapshots: [Snapshot], to reach: Reach, naming name: String?, _ observer: @escaping Observer
    ) async throws {
        // A prune in between gives the chunks their old reach, and the next one the new.
        try await taking(.history, observer) { _ in
            try await WidenReach(context).run(snapshots.filter { !$0.notes.reach.covers(reach) }, to: reach)
        }
        try await annotate(snapshots, observer: observer) { notes in
            notes.reach = notes.reach.union(reach)
            notes.set = name ?? notes.set
        }
    }

    /// Copies what the node has observed of a set, unless the new name has records of its own.
    private func moveRecords(from old: String, to new: String) async throws {
        try sources.restoreHold.value?.rename(old, to: new)
        let catalog = context.catalog
        for kind in [ObservationKind.source, .drill, .failure, .rebundling, .narrowing] {
            guard let record = try await catalog.observation(kind, of: old) else { continue }
            if try await catalog.observation(kind, of: new) == nil { try await catalog.keep(record, as: kind, of: new) }
            try await catalog.keep(nil, as: kind, of: old)
        }
        let drills = try await catalog.drills()
        if var drill = drills.first(where: { $0.set == old }),
            !drills.contains(where: { $0.set == new && $0.finishedAt >= drill.finishedAt })
        {
            drill.set = new
            try await catalog.note(drill)
        }
        for store in context.stores.all where store.record.seriesOnDisk.contains(old) {
            try await context.note(about: store.id) { $0.seriesOnDisk.insert(new) }
        }
    }

    /// The names of a reach's destinations, without stores that were removed; nil for everywhere.
    package func names(of reach: Reach) -> [String]? { reach.names(among: context.stores.all.map(\.store)) }

    /// Readers of a share or a vault fetch from the members.
    /// - Parameter purpose: completes "cannot".
    package func requireMembers(for snapshot: Snapshot, to purpose: String) throws(Failure) {
        try requireMembers(snapshot.notes.reach, of: snapshot.notes.set, to: purpose)
    }

    package func requireMembers(_ reach: Reach, of set: String, to purpose: String) throws(Failure) {
        guard !reach.includesMembers else { return }
        let stores = names(of: reach) ?? []
        let options = (stores + [Reach.membersName]).map { "--to \(Wording.argument($0))" }.joined(separator: " ")
        throw Failure(
            .usage,
            "cannot \(purpose): the files of \(set) go only to "
                + "\(stores.isEmpty ? "a store that was removed" : Wording.enumeration(stores)), and not to the members",
            hint: "run `quloud sets edit \(Wording.argument(set)) \(options)`, and wait for the upload")
    }
}

extension BackupSet {
    /// Whether the snapshot is this set's, and lacks its name or one of its destinations.
    fileprivate func isAhead(of snapshot: Snapshot) -> Bool {
        owns(snapshot) && (snapshot.notes.set != name || !snapshot.notes.reach.covers(reach))
    }
}

extension Reach {
    /// As `to` has them; nil for everywhere.
    package func names(among stores: [OwnStore]) -> [String]? {
        guard self != .everywhere else { return nil }
        return stores.filter { includes(store: $0.id) }.map(\.name) + (includesMembers ? [Self.membersName] : [])
    }
}
