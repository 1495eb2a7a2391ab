import QuloudCore
import QuloudOwner

/// The last step of `quloud sets rename`: gives the snapshots the names and destinations that their sets have now.
package struct FollowSetsRequest: Operation {
    package static let name = "follow-sets"
    package static let fabricNeed = FabricNeed.always

    package init() {}

    /// Returns how many snapshots were changed.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Int {
        let owner = try node.owner()
        try owner.requireRight()
        return try await owner.followSets(observer: OperationEvent.observer(emit))
    }
}
