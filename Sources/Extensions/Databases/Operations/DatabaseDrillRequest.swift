import QuloudCore
import QuloudServices

/// `quloud database drill`: whether databases come back, and open.
package struct DatabaseDrillRequest: Operation {
    package static let name = "database-drill"
    package static let fabricNeed = FabricNeed.always

    /// As they were typed; empty for all.
    package var databases: [RawText]
    /// Where relative paths start. Absolute.
    package var directory: RawText

    package init(_ databases: [RawText], from directory: RawText) {
        (self.databases, self.directory) = (databases, directory)
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseDrillReport] {
        let owner = try node.owner()
        let (service, versions) = (DatabaseService(owner), try await chosen(owner))
        var reports = try await service.drill(versions, observer: OperationEvent.observer(emit))
        for (index, version) in versions.enumerated() {
            reports[index].shrunk = try await service.warn(of: version, emit: emit)
        }
        return reports
    }

    private func chosen(_ owner: OwnerService) async throws -> [DatabaseVersion] {
        var versions: [DatabaseVersion] = []
        for typed in databases {
            versions += try await DatabaseService(owner).versions(of: DatabaseName(typed, from: directory)).suffix(1)
        }
        if databases.isEmpty { versions = try await DatabaseService(owner).databases() }
        guard !versions.isEmpty else { throw Failure.noDatabase() }
        return versions
    }
}

package struct DatabaseDrillReport: Codable, Sendable, Equatable {
    package var path: RawText
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    package var seconds: Double
    /// Why the drill failed; nil if it passed.
    package var problem: String?
    /// Losses at the source that concern the database in this snapshot; nil if there are none.
    package var shrunk: [Recoverability.ShrunkFolder]?
}
