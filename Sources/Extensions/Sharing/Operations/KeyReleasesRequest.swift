import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices

/// `quloud releases`: who got which key, and from whom, as the custody log has it.
package struct KeyReleasesRequest: Operation {
    package static let name = "key-releases"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [KeyReleaseReport] {
        let catalog = try node.owner().context.catalog
        var entries = try await catalog.proposals(limit: .max).map(\.entry)
        for id in try await catalog.subjects(of: .keyGiven) {
            entries += try await catalog.entries(.keyGiven, about: id)
        }
        var named: [EntitlementID: [(vault: String, name: String, since: Timestamp)]] = [:]
        for id in try await catalog.subjects(of: .entitled) {
            for entry in try await catalog.entries(.entitled, about: id) {
                guard case .entitled(let vault, let one) = entry.fact else { continue }
                named[one.id, default: []].append((vault, one.name, entry.at))
            }
        }
        return entries.compactMap { entry in
            guard case .keyGiven(let id, let trustee, let moment) = entry.fact else { return nil }
            // The right may have been transferred since.
            let reader = named[id]?.last { $0.since <= moment } ?? named[id]?.first
            return KeyReleaseReport(
                vault: reader?.vault ?? "", person: reader?.name ?? id.hex, trustee: trustee.description,
                trusteeName: node.friends.name(of: trustee), at: moment.milliseconds)
        }.sorted { ($0.at, $0.trustee) < ($1.at, $1.trustee) }
    }
}
