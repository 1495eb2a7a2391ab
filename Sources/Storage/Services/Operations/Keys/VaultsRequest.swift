import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud vault list`: the vaults, and since when each has its keys.
package struct VaultsRequest: Operation {
    package static let name = "vaults"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [VaultReport] {
        let context = try node.owner().context
        let ring = try await context.vaults.all()
        var reports: [VaultReport] = []
        for name in ring.names {
            guard let newest = ring.current(name) else { continue }
            var report = VaultReport(
                name: name, epochs: ring.epochs(of: name).count, begunAt: newest.begunAt.milliseconds)
            if let state = try await context.catalog.trust(of: name) {
                report.needed = state.record.needed
                report.trustees = state.record.trustees.map { node.friends.name(of: $0) ?? $0.description }
                report.readers = state.entitlements.map { EntitlementReport($0, to: name) }
            }
            reports.append(report)
        }
        return reports
    }
}
