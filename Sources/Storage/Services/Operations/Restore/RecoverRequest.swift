import QuloudCore
import QuloudMembership
import QuloudOwner
import Synchronization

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
        @Sendable func members() -> Set<NodeID> {
            Set(node.friends.roster?.names.keys.map(\.self) ?? []).subtracting([node.node])
        }
        let early = Mutex<Result<RestoreReport, Failure>?>(nil)
        while true {
            // Whoever comes during the attempt is news, too.
            try await wait.lookAround()
            do {
                let result = try await owner.recover(
                    withoutList: withoutList, withForgotten: withForgotten, members: members,
                    observer: OperationEvent.observer(emit)
                ) { snapshots in
                    guard let first, (try? early.withLock({ $0 })?.get()) == nil else { return }
                    let restored = try await first.early(in: node, among: snapshots, emit: emit)
                    early.withLock { $0 = restored }
                }
                let isWhole = result.missingChunks == 0 && result.unlearnt == 0 && !result.isListLost
                if !isWhole, try await wait.untilAnotherCame() { continue }
                var report = RecoverReport(
                    result, first: early.withLock { $0 }, took: owner.context.time.uptime - start)
                report.keptUntil = try await owner.context.firstLeaseEnd()?.milliseconds
                if !result.unanswered.isEmpty {
                    report.unanswered = try await node.names(of: result.unanswered.sorted())
                }
                let damaged = owner.context.stores.all.filter {
                    $0.holder?.heads.newestDamaged ?? 0 > report.headSequence
                }
                if !damaged.isEmpty { report.damagedStores = damaged.map(\.store.name) }
                if !result.offline.isEmpty { report.offline = try await node.names(of: result.offline.sorted()) }
                report.awaited = try await owner.awaitedSources()
                let missing = try await owner.missingReplicas(in: result)
                if missing > 0 { report.missingReplicas = missing }
                let isShort = !isWhole || report.missingReplicas != nil || report.awaited != nil
                if isShort, try await reconnecting.helps(after: result) { continue }
                return report
            } catch let error as RecoverError where error != .replaced {
                if try await reconnecting.helps(after: error, among: members()) { continue }
                guard try await wait.untilWorthRetrying() else { throw error }
            }
        }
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

/// Waits for holders that are started one after the other.
private struct HolderWait: Sendable {
    private let context: OwnerContext
    private let friends: FriendBook
    private let end: Duration
    private let emit: Emit
    private static let pause: Duration = .seconds(3)
    /// When the last attempt began.
    private var here: Set<NodeID> = []
    private var retryAfter: Duration = .seconds(10)

    init(_ context: OwnerContext, _ friends: FriendBook, for seconds: Double, emit: @escaping Emit) {
        self.context = context
        self.friends = friends
        self.emit = emit
        end = context.time.uptime + .seconds(min(max(seconds, 0), 86_400))
    }

    mutating func lookAround() async throws {
        guard context.time.uptime < end else { return }
        here = Set(try await Discovery(context).holders().map(\.node))
    }

    /// After an attempt that failed. A holder that is here may only have been slow, so it is asked again at growing intervals.
    mutating func untilWorthRetrying() async throws -> Bool {
        guard !here.isEmpty else { return try await untilAnotherCame() }
        defer { retryAfter *= 2 }
        return try await untilAnotherCame(orUntil: context.time.uptime + retryAfter)
    }

    /// False when the time is over and nobody came since the last look around.
    func untilAnotherCame(orUntil retry: Duration? = nil) async throws -> Bool {
        guard context.time.uptime < end else { return false }
        switch here.count {
        case 0: tell("no holder is online yet; waiting")
        case 1: tell("1 holder is online; waiting for more")
        default: tell("\(here.count) holders are online; waiting for more")
        }
        while context.time.uptime < end {
            if let retry, context.time.uptime >= retry { return true }
            let new = try await Discovery(context).holders().filter { !here.contains($0.node) }
            guard new.isEmpty else {
                for holder in new {
                    let label = holder.label.isEmpty ? holder.node.short : holder.label
                    tell("\(friends.name(of: holder.node) ?? "holder \(label)") is now online")
                }
                return true
            }
            try await context.time.sleep(for: Self.pause)
        }
        return false
    }

    private func tell(_ text: String) { emit(.note(NoteReport(isWarning: false, isNews: true, text: text))) }
}

package struct RecoverReport: Codable, Sendable, Equatable {
    package var headSequence: Int
    package var snapshots: Int
    package var chunks: Int
    package var missingChunks: Int
    package var replicas: Int
    package var seconds: Double
    /// Snapshots whose file lists no online holder has. Their chunks are not audited or renewed yet.
    package var unlearntSnapshots: Int
    /// No holder has the snapshot list any more.
    package var listLost: Bool
    /// The result of the `--first` restore.
    package var first: RestoreReport?
    /// Why the `--first` restore failed.
    package var firstProblem: String?
    /// When the first lease expires, unless the node renews it.
    package var keptUntil: Int64?
    /// When the newest recovered snapshot was made. A holder that did not answer may know a later one.
    package var newestSnapshotAt: Int64?
    /// The recovered settings; nil if none were found, or the configuration already has them.
    package var settings: RestoredSettings?
    /// Holders that were connected, but did not say what they store.
    package var unanswered: [String]?
    /// Own stores with a newer catalog head than the recovered one, whose file is damaged.
    package var damagedStores: [String]?
    /// Members that were not connected, or that store nothing for others.
    package var offline: [String]?
    /// The lost machine's network, unless this machine has joined one.
    package var network: FormerNetwork?
    /// The lost machine's disks, buckets and members that have not answered. Backups are on hold until they do.
    package var awaited: [AwaitedSource]?
    /// Replicas on holders that the lost machine's settings asked for, and that were not found; nil if there are none.
    package var missingReplicas: Int?
}

/// What a recovery did with the settings of the lost machine.
package struct RestoredSettings: Codable, Sendable, Equatable {
    /// The configuration file.
    package var file: String
    package var sets: [String] = []
    package var notifications: [String] = []
    /// Other keys that were written, each with its value.
    package var keys: [String] = []
    /// Shell commands of the sets and notifications.
    package var commands: [String] = []
    /// Files that the settings refer to and that do not exist on this machine.
    package var missingFiles: [String] = []
    /// Tokens, keys, passwords and exclude files that this machine lacked; nil if there were none.
    package var files: ReturnedFiles?
    /// Why some saved keys were left out, such as those of a later version; nil if none were.
    package var skipped: [String]?
    /// Own stores that were written to the configuration; nil if there are none.
    package var stores: [String]?
    /// Sets whose scheduled backups are on hold until the sets are restored.
    package var heldSets: [String] = []
    /// Keys for which this machine's own values were kept.
    package var kept: [String] = []
    /// A file with all recovered settings, if some were not written to the configuration.
    package var copy: String?
    /// Why no settings were written.
    package var problem: String?

    package init(file: String) { self.file = file }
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
}
