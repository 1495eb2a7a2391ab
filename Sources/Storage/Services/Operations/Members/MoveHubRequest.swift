import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

/// `quloud hub move`: tells the friends where the broker will be, before it is there.
package struct MoveHubRequest: Operation {
    package static let name = "move-hub"
    package static let fabricNeed = FabricNeed.never

    /// `host:port`; nil: it stays where it is.
    package var address: String?
    package init(to address: String?) { self.address = address }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        let hub = try node.requiredHub()
        try await hub.announce(move: address)
        if let address, await hub.addresses.contains(address) {
            let text = "the broker already has this address, so nothing has to move; invitations name it from now on"
            emit(.note(NoteReport(isWarning: false, isNews: true, subject: address, text: text)))
        }
        return await FriendsReport(hub)
    }
}
