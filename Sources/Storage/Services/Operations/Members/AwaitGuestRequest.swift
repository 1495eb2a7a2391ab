import QuloudCore
import QuloudOwner

/// Waits for whoever comes with an invitation.
package struct AwaitGuestRequest: Operation {
    package static let name = "await-guest"
    package static let fabricNeed = FabricNeed.never

    package var number: UInt16

    package init(number: UInt16) { self.number = number }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendReport {
        switch try await node.requiredHub().guest(of: number) {
        case .joined(let member): return FriendReport(member)
        case .guessed:
            throw Failure(
                .wrongKey,
                "somebody came with a wrong code, and the invitation is void: perhaps a slip, perhaps a stranger",
                hint: "invite again, and tell the new code to your friend alone")
        case .ended: throw Failure(.partly, "the invitation has ended, and nobody came", hint: "invite again")
        }
    }
}
