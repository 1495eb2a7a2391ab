import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime

/// `quloud status`: what is safe, and what is kept for others.
package struct StatusRequest: Operation {
    package static let name = "status"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    /// First tries to link to all members, so that their paths are known.
    package var surveysLinks: Bool?

    package init(surveysLinks: Bool? = nil) { self.surveysLinks = surveysLinks }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StatusReport {
        if surveysLinks == true { await node.surveyLinks?() }
        var machine = await node.machineStatus()
        var owner: OwnerStatus?
        if let service = try? node.owner() {
            let isAsking =
                node.isRunning && node.waiting == nil && machine.isBrokerAway != true
                && !service.context.settings.readsOnly
            let isChecked = isAsking ? try await service.hasCheckedHolders() : true
            owner = try await service.status(without: service.unreachableHolders(from: machine, of: node))
            if !isChecked { owner?.markUnchecked() }
            owner?.holders.name(by: node.friends, isStranger: service.context.isStranger)
            owner?.fullHolders.name(by: node.friends, isStranger: service.context.isStranger)
        }
        var holder = try await node.holderStatus()
        holder?.name(by: node.friends)
        machine.links?.name(by: node.friends)
        machine.rival = await node.hub?.rival.map { .init(name: $0.hostName, address: $0.addresses.first ?? "") }
        let runs = RunReport.last(in: node.journal)
        for index in owner?.sets.indices ?? 0..<0 { owner?.learn(ofSet: index, from: node.journal) }
        var report = StatusReport(
            node: node.node.description, dataDirectory: node.dataDirectory, isRunning: node.isRunning,
            waiting: node.waiting, owner: owner,
            holder: holder, machine: machine)
        report.runs = runs
        let strangers = try await node.strangerStatus(owner?.recoverability)
        report.strangers = strangers == StrangerStatus() ? nil : strangers
        let paused = node.operations?.all.filter(\.isPaused) ?? []
        report.paused = paused.isEmpty ? nil : paused
        report.hookProblems = node.hooks.problems
        return report
    }
}

package struct StatusReport: Codable, Sendable, Equatable {
    package var node: String
    package var dataDirectory: String
    package var isRunning: Bool
    /// What the daemon is waiting for before it can start; nil if it is not waiting.
    package var waiting: String?
    package var owner: OwnerStatus?
    package var holder: HolderStatus?
    package var machine: MachineStatus
    /// nil unless the node has a part in an open network.
    package var strangers: StrangerStatus?
    /// The last finished run of each kind of work, as far back as the journal goes.
    package var runs: [RunReport] = []
    /// Notification channels that are failing.
    package var hookProblems: [HookProblem] = []
    /// Operations that wait for `quloud operations resume`; nil if there are none.
    package var paused: [RunningOperation]?
    /// The findings, most severe first.
    package var findings: [Finding] = []
}

extension OwnerService {
    /// Without the broker, only a link leads to a holder. With links, this node's own holder is always within reach.
    func unreachableHolders(from machine: MachineStatus, of services: NodeServices) async throws -> Set<NodeID> {
        guard machine.isBrokerAway == true || services.waiting != nil else { return [] }
        let holders = try await context.catalog.summary().byNode.filter { $0.replicas.counting > 0 }.map(\.node.id)
        guard let links = machine.links else { return Set(holders) }
        return Set(holders.filter { $0 != services.node && links.peer($0.description)?.path != .direct })
    }
}
