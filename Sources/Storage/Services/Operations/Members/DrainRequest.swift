import QuloudCore
import QuloudHolder

/// `quloud node drain`: owners are told to move away what this node keeps for them.
package struct DrainRequest: Operation {
    package static let name = "drain"
    package static let fabricNeed = FabricNeed.never

    /// Until the node should be empty; nil: it stays after all.
    package var withinSeconds: Double?

    package init(within span: Duration?) { withinSeconds = span?.inSeconds }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> DrainReport {
        if withinSeconds != nil { try await node.refuseWhileStoringForStrangers(to: "drain") }
        let holder = try node.requiredHolder().context
        try holder.departure.set(withinSeconds.map { holder.time.now.advanced(by: .seconds(min(max($0, 0), 1e9))) })
        return try await DrainReport(holder, removed: 0)
    }
}
