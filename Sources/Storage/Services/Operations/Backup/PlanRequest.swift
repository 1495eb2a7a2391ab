import QuloudCore
import QuloudOwner

/// `quloud plan`: in which ways chunks can be kept by the friends that there are, and what each takes.
package struct PlanRequest: Operation {
    package static let name = "plan"
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// nil: as many as are known to keep chunks, or were seen lately.
    package var nodes: Int?
    /// The chance, in percent, that a node is lost within a month.
    package var lostPercent: Double

    package init(nodes: Int? = nil, lostPercent: Double) { (self.nodes, self.lostPercent) = (nodes, lostPercent) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PlanReport {
        let context = try node.owner().context
        let lately = context.time.now.advanced(by: .zero - .seconds(30 * 86_400))
        if nodes == nil {
            // Before the first backup nobody is known.
            let here = (try? await Discovery(context).holders()) ?? []
            try await context.catalog.saw(here.map { $0.known(at: context.time.now) })
        }
        let known = try await context.catalog.nodes().filter { $0.lastSeen > lately && $0.id != context.ownNode }
        let records = try await context.records().filter { record in known.contains { $0.id == record.key } }
        let shares = records.values.compactMap(RecordRule.presence)
        let presence = shares.isEmpty ? nil : shares.reduce(0, +) / Double(shares.count)
        let plans = SpreadPlan.all(for: nodes ?? known.count, and: context.settings.pieces)
        let best = SpreadPlan.best(of: plans, chance: lostPercent / 100)
        return PlanReport(
            nodes: nodes ?? known.count, lostPercent: lostPercent, presence: presence,
            ways: plans.map { plan in
                PlanReport.Way(
                    pieces: plan.pieces?.description, copies: plan.pieces == nil ? plan.total : nil,
                    factor: plan.factor, spare: plan.spare, loss: plan.loss(lostPercent / 100),
                    absence: presence.map { plan.loss(1 - $0) }, isBest: plan == best)
            }, current: context.settings.pieces?.description, quorum: context.settings.quorum)
    }
}

package struct PlanReport: Codable, Sendable, Equatable {
    package struct Way: Codable, Sendable, Equatable {
        /// The erasure coding, such as "4 of 8"; nil for whole copies.
        package var pieces: String?
        package var copies: Int?
        /// Bytes stored for each byte of data.
        package var factor: Double
        /// How many holders may be lost.
        package var spare: Int
        /// The probability of losing data within a month without repairs.
        package var loss: Double
        /// The probability that, at a given moment, some data cannot be restored because holders are offline.
        package var absence: Double?
        package var isBest: Bool
    }
    package var nodes: Int
    package var lostPercent: Double
    /// The fraction of the last 30 days in which peers were online; nil if it has not been measured yet.
    package var presence: Double?
    package var ways: [Way]
    /// The configured erasure coding; nil for whole copies.
    package var current: String?
    package var quorum: Int
}
