import QuloudCore
import QuloudMembership
import QuloudOwner

/// How much would go where if a set were saved like this, and whether it fits. Nothing is changed.
package struct SetForecastRequest: Operation {
    package static let name = "set-forecast"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    /// The name that its snapshots have, if there are any.
    private var set: String
    private var paths: [String]
    private var locations: [String]
    private var excludes: [String]
    private var excludeFile: String
    private var excludesIgnoreCase: Bool
    private var filesAbove: Int64?
    private var excludesCaches: Bool
    private var oneFileSystem: Bool
    private var ignoresInodes: Bool
    private var hasDumps: Bool
    private var vault: String
    private var quorum: Int?
    /// Empty for whole copies.
    private var pieces: String?
    private var reach: [String]
    private var up: Double?
    /// How long the folders, and then the snapshots, may be counted.
    private var seconds: Double

    /// - Parameter formerName: of a set that is being renamed.
    package init(_ set: BackupSet, formerName: String? = nil, within limit: Duration, now: Timestamp) {
        self.set = formerName ?? set.name
        (paths, locations, excludes, excludeFile) = (set.paths, set.locations, set.excludes, set.excludeFile)
        (excludesIgnoreCase, oneFileSystem) = (set.excludesIgnoreCase, set.oneFileSystem)
        (filesAbove, excludesCaches) = (set.leavesOut.filesAbove, set.leavesOut.caches)
        (ignoresInodes, hasDumps, vault) = (set.ignoresInodes, !set.dumps.isEmpty, set.vault)
        (quorum, pieces) = (set.quorum, set.pieces.map { $0?.description ?? "" })
        (reach, up, seconds) = (set.reach.tags, set.up.rate(at: now), limit.inSeconds)
    }

    /// It goes everywhere, because the figures are also wanted for the places that are not chosen.
    private var draft: BackupSet {
        var draft = BackupSet(name: set, paths: paths)
        (draft.locations, draft.excludes, draft.excludeFile) = (locations, excludes, excludeFile)
        (draft.excludesIgnoreCase, draft.oneFileSystem) = (excludesIgnoreCase, oneFileSystem)
        draft.leavesOut = LeftOut(filesAbove: filesAbove, caches: excludesCaches)
        (draft.ignoresInodes, draft.vault, draft.quorum) = (ignoresInodes, vault, quorum)
        draft.pieces = pieces.map { PieceCounts($0) }
        return draft
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> SetForecastReport {
        let (owner, draft, limit) = (try node.owner(), draft, Duration(span: seconds))
        var (task, settings) = try await owner.work(of: draft, forcesReading: false, label: "")
        settings.up = RateLimit(owner.context.time) { [up] in up }
        let context = owner.context.with(settings)
        var source = EstimateResult()
        if !paths.isEmpty {
            source = try await Estimate(context, tree: task.view(of: owner.tree)) { _ in }.run(task, within: limit)
        }
        let snapshots = try await context.catalog.snapshots()
        let known = owner.sets.current(draft) ?? draft
        let own = snapshots.filter(known.owns)
        let places = CopyPlace.all(in: owner.context)
        let history = try await UploadForecast.lacking(
            of: own, at: places, until: context.time.uptime + limit, in: context)
        let isNewVault = owner.sets.current(draft).map { $0.vault != vault } ?? (vault != KeyRing.usual)
        let chosen = places.filter { $0.isWithin(Reach(tags: reach)) && ($0 != .members || owner.knowsMembers) }
        let destinations = places.map { place in
            // A file that another backup has read is unchanged, and still new to a place that it did not go to.
            let isShared = snapshots.allSatisfy { known.owns($0) || place.isWithin($0.notes.reach) }
            let unseen = isNewVault ? source.bytes : isShared ? 0 : source.bytes - (own.last?.bytes ?? 0)
            let forecast = UploadForecast(
                at: place, new: max(source.changedBytes, unseen), history: history.bytes[place] ?? 0, in: context)
            return SetForecastReport.Destination(
                name: owner.name(of: place), isChosen: chosen.contains(place), newBytes: forecast.newBytes,
                historyBytes: forecast.historyBytes, freeBytes: forecast.freeBytes, fits: forecast.fits,
                seconds: forecast.seconds)
        }
        var report = SetForecastReport(
            files: source.files, bytes: source.bytes, isComplete: source.isComplete && history.isComplete && !hasDumps,
            destinations: destinations)
        // What was not counted may be what does not fit.
        for index in destinations.indices where !report.isComplete && destinations[index].fits == true {
            report.destinations[index].fits = nil
        }
        return report
    }
}

extension OwnerService {
    /// A node without stores counts on a network even before anybody has joined it.
    fileprivate var knowsMembers: Bool {
        friends.roster?.names.keys.contains { $0 != context.ownNode } == true || context.settings.strangers != nil
            || !context.destinations.table.nodes { $0.kind.isPeer }.isEmpty
    }
}

package struct SetForecastReport: Codable, Sendable, Equatable {
    package struct Destination: Codable, Sendable, Equatable {
        /// The name of an own store, or "@members".
        package var name: String
        /// The set goes there. Otherwise the figures say what choosing it would take.
        package var isChosen: Bool
        /// What the next backup would add there, before compression and deduplication, with the members' redundancy.
        package var newBytes: Int64
        /// What it lacks of the set's snapshots, also with that redundancy.
        package var historyBytes: Int64
        /// The space that it has for this node; nil if that is not known.
        package var freeBytes: Int64?
        /// nil if that is not known.
        package var fits: Bool?
        /// About how long it takes, by a measured speed or a rate limit; nil without either.
        package var seconds: Double?
    }

    package var files: Int
    /// The size of those files.
    package var bytes: Int64
    /// False if the sizes are lower bounds: the count ran out of time, or the set has database dumps.
    package var isComplete: Bool
    package var destinations: [Destination]
}
