import QuloudCore
import QuloudCrypto
import QuloudServices

/// `quloud bfv check`: tries the engine, each key's sample, and whether each table's key is here.
package struct CheckBFVRequest: Operation {
    package static let name = "check-bfv"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<BFVReport> {
        try await node.taking(emit, isLocal: true) { me in
            let (engine, keeper) = (try await me.bfv.selfTest(), KeyKeeper(me))
            let (keys, tables) = (try await keeper.all(), try await TableOwner(me).all())
            for one in keys { try await keeper.check(one) }
            let lost = tables.filter { table in !keys.contains { $0.hash == table.record.key } }.map(\.name)
            try RoomError.require(
                lost.isEmpty, .keyDoesNotFit, .local,
                "this node does not have the key of: \(lost.joined(separator: ", "))")
            return BFVReport(
                engine: engine.version, digest: engine.digest.hex,
                keys: keys.map { BFVReport.Key(use: $0.parameters.name, hash: $0.hash.hex) }, tables: tables.map(\.name)
            )
        }
    }
}

package struct BFVReport: Codable, Sendable, Equatable {
    package struct Key: Codable, Sendable, Equatable {
        /// "pin" or "table".
        package var use: String
        package var hash: String
    }

    package var engine: String
    /// Of the engine's self-test. Nodes with the same digest can work together.
    package var digest: String
    /// The keys that decrypt their samples.
    package var keys: [Key]
    /// The tables whose keys are among them.
    package var tables: [String]
}

package struct BFVSetupReport: Codable, Sendable, Equatable {
    /// The virtual environment.
    package var folder: String
    /// The library and its version.
    package var engine: String

    package init(folder: String, engine: String) { (self.folder, self.engine) = (folder, engine) }
}
