import QuloudCore
import QuloudOwner

/// The table of sets by destinations.
extension OwnerService {
    func name(of place: CopyPlace) -> String {
        guard case .store(let id) = place else { return Reach.membersName }
        return context.stores[id]?.store.name ?? id.short
    }

    /// - Parameter status: with its sets, stores, rehearsals and recoverability.
    func copies(in status: OwnerStatus, without unreachable: Set<NodeID>) async throws -> [SetCopies]? {
        let all = sets.all
        copyMemory.keep(only: Set(all.map(\.name)))
        guard !all.isEmpty else { return nil }
        let snapshots = try await context.catalog.snapshots()
        let survey = try await CopySurvey(context, memory: copyMemory, without: unreachable)
        let places = CopyPlace.all(in: context)
        var rows: [SetCopies] = []
        for set in all {
            let own = snapshots.filter(set.owns)
            let found = try await survey.copies(of: own, set: set.name, at: places.filter { $0.isWithin(set.reach) })
            let cells = places.map { cell(of: set, at: $0, newest: own.last, found, status) }
            var offSiteAt = cells.filter(\.survivesSiteLoss).compactMap(\.snapshotAt).max()
            // Several places together, or one that the set no longer goes to, may have what no cell shows.
            if status.endedLeases == 0, status.recoverability?.item(ofSet: set.name)?.survivesSiteLoss == true {
                offSiteAt = own.last?.createdAt.milliseconds
            }
            rows.append(SetCopies(set: set.name, destinations: cells, offSiteAt: offSiteAt))
        }
        return rows
    }

    private func cell(
        of set: BackupSet, at place: CopyPlace, newest: Snapshot?, _ found: CopySurvey.Result, _ status: OwnerStatus
    ) -> SetCopies.Copy {
        var cell = SetCopies.Copy(destination: name(of: place), state: .excluded)
        guard place.isWithin(set.reach) else { return cell }
        let item = status.recoverability?.item(ofSet: set.name)
        cell.lackingBytes = found.lacking[place].flatMap { $0 > 0 ? $0 : nil }
        guard let copy = found.copies[place] else {
            let isSearching = status.unlearntSnapshots > 0 || status.awaitedSources != nil
            cell.state = isSearching || item?.isUnchecked == true ? .unchecked : .missing
            return cell
        }
        let now = context.time.now
        let recency = status.sets.first { $0.name == set.name }?.recency(at: now) ?? item?.source?.recency(at: now)
        cell.state = copy.snapshot.id != newest?.id ? .behind : recency?.isAlarming == true ? .overdue : .current
        cell.describe(copy)
        cell.doubt = doubt(about: copy, at: place, status)
        cell.survivesSiteLoss = copy.isOffSite && (cell.doubt == nil || cell.doubt == .incomplete)
        return cell
    }

    private func doubt(about copy: WholeCopy, at place: CopyPlace, _ status: OwnerStatus) -> SetCopies.Copy.Doubt? {
        let rehearsed = place == .members ? RehearsalStatus.holders : name(of: place)
        guard copy.isRestorable else { return .unreachable }
        if status.rehearsals?.contains(where: { $0.destination == rehearsed && $0.state == .failed }) == true {
            return .rehearsalFailed
        }
        if place == .members, status.endedLeases > 0 { return .leasesExpired }
        if case .store(let id) = place,
            context.stores[id]?.record.seriesOnDisk.contains(copy.snapshot.series.key) == true
        {
            return .sameDisk
        }
        return copy.snapshot.problems > 0 || !copy.snapshot.notes.shrinkMarks.isEmpty ? .incomplete : nil
    }
}

extension OwnerStatus {
    /// The daemon has not asked its holders yet, so no copy there counts as seen.
    mutating func markUnchecked() {
        isUnchecked = true
        for (row, set) in (copies ?? []).enumerated() {
            for (column, copy) in set.destinations.enumerated()
            where copy.destination == Reach.membersName && copy.snapshot != nil {
                copies?[row].destinations[column].doubt = copy.doubt ?? .unasked
            }
        }
    }
}
