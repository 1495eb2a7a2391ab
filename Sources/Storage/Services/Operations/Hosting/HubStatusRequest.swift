import QuloudMembership

/// `quloud hub status`: which machines run the broker, and how they are doing.
package struct HubStatusRequest: Operation {
    package static let name = "hub-status"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HubStatus {
        try await node.requiredHosting().status(isFresh: true)
    }
}
