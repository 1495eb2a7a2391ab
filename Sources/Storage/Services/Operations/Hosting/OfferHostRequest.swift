import QuloudCore
import QuloudMembership

/// `quloud hub offer`: a member's consent to run a server of the broker.
package struct OfferHostRequest: Operation {
    package static let name = "offer-host"
    package static let fabricNeed = FabricNeed.never

    package var host: String?
    package var port: UInt16
    package var routePort: UInt16
    package var withdraws: Bool

    package init(host: String?, port: UInt16, routePort: UInt16, withdraws: Bool) {
        (self.host, self.port, self.routePort, self.withdraws) = (host, port, routePort, withdraws)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HubStatus {
        let hosting = try node.requiredHosting()
        if withdraws {
            try await hosting.withdrawOffer()
        } else {
            try await hosting.offer(host: host, port: port, routePort: routePort)
        }
        return await hosting.status(isFresh: false)
    }
}
