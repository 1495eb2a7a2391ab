import QuloudCore
import QuloudDatabases
import QuloudEventLogs
import QuloudHolder
import QuloudMembership
import QuloudOwner
import QuloudServices
import QuloudSharing

/// What the page shows at a glance: the status, and friends day by day.
package struct OverviewRequest: Operation {
    package static let name = "overview"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> OverviewReport {
        let status = try await StatusRequest().run(in: node, emit: emit)
        guard let owner = try? node.owner() else {
            return OverviewReport(status: status, friends: try await friends(of: node, [:]))
        }
        let today = RecordRule.day(of: owner.context.time.now)
        let records = try await owner.context.catalog.dailyRecords(since: today - RecordRule.days + 1)
        var days: [NodeID: [FriendOverview.Day]] = [:]
        for (offset, day) in (today - RecordRule.days + 1...today).enumerated() {
            for (node, record) in records[day] ?? [:] {
                days[node, default: FriendOverview.noDays][offset] = FriendOverview.Day(record)
            }
        }
        var report = OverviewReport(status: status, friends: try await friends(of: node, days))
        // What holders alone can tell may take its time.
        report.databases = (try? await DatabaseService(owner).reports()) ?? []
        report.logs = (try? await LogsRequest().run(in: node, emit: emit)) ?? []
        report.shares = (try? await SharesRequest().run(in: node, emit: emit)) ?? []
        report.vaults = (try? await VaultsRequest().run(in: node, emit: emit)) ?? []
        return report
    }

    /// Everybody who keeps something for this node, or for whom it keeps something, and all others of the fabric.
    private func friends(
        of node: NodeServices, _ days: [NodeID: [FriendOverview.Day]]
    ) async throws -> [FriendOverview] {
        let taken = try await (try? node.owner())?.context.catalog.summary().byNode ?? []
        let holder = node.holder?.context
        let given = try await holder?.index.usageByMember() ?? [:]
        let names = (node.friends.roster?.names ?? [:]).filter { $0.key != node.node }
        let known = Dictionary(taken.map { ($0.node.id, $0) }, uniquingKeysWith: { $1 })
        // A node that has left, or was replaced, stays in the catalog with its lost copies.
        let keeping = known.filter { node.friends.roster == nil || $0.value.replicas.counting > 0 }.keys
        let context = try? node.owner().context
        return Set(names.keys).union(keeping).filter { context?.isStranger($0) != true }.map { id in
            var friend = FriendOverview(node: id.description, name: names[id], days: days[id] ?? FriendOverview.noDays)
            if let summary = known[id] {
                friend.label = summary.node.label
                friend.lastSeen = summary.node.lastSeen.milliseconds
                friend.silentSeconds = summary.silence.missedAt == nil ? nil : summary.silence.lasting.inSeconds
                friend.keepsForUsBytes = summary.sealedBytes
            }
            if let holder {
                friend.keptHereBytes = given[holder.keys.memberTag(id)]?.storedBytes ?? 0
                friend.grantBytes = holder.grant(of: id)
            }
            return friend
        }.sorted { ($0.name ?? "~", $0.node) < ($1.name ?? "~", $1.node) }
    }
}

package struct OverviewReport: Codable, Sendable, Equatable {
    package var status: StatusReport
    package var friends: [FriendOverview]
    package var databases: [DatabaseReport] = []
    package var logs: [LogReport] = []
    package var shares: [ShareReport] = []
    package var vaults: [VaultReport] = []

    package init(status: StatusReport, friends: [FriendOverview]) { (self.status, self.friends) = (status, friends) }
}

package struct FriendOverview: Codable, Sendable, Equatable {
    package var node: String
    /// nil for a node that is nobody's friend, or not any more.
    package var name: String?
    package var label = ""
    /// nil when this node never met it as an owner.
    package var lastSeen: Int64?
    package var silentSeconds: Double?
    /// What it keeps for this node, and this node for it.
    package var keepsForUsBytes: Int64?
    package var keptHereBytes: Int64?
    /// How much it may fill here at most; nil for whatever is there.
    package var grantBytes: Int64?
    /// How it did on each of the last 30 days, today last.
    package var days: [Day]
    /// How many copies were last stored or proved today, yesterday and so on; the last number counts all that are older. `ProofAgesRequest` tells.
    package var proofAges: [Int] = []

    package struct Day: Codable, Sendable, Equatable {
        package var proofs = 0
        /// Copies that were lost by what it said or proved.
        package var failures = 0
        /// The share of the day that it was there, 0 to 1; nil when nobody looked.
        package var presence: Double?

        package init() {}

        init(_ record: NodeRecord) {
            (proofs, failures, presence) = (record.proofs, record.failures, RecordRule.presence(of: record))
        }
    }

    package static let noDays = [Day](repeating: Day(), count: RecordRule.days)

    package init(node: String, name: String?, days: [Day]) { (self.node, self.name, self.days) = (node, name, days) }
}
