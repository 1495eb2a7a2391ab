import QuloudCore
import QuloudMembership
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
                "the invitation was cancelled because a wrong code was entered, by mistake or by a stranger",
                hint: "run `quloud invite` again, and give the new code only to the person you are inviting")
        case .ended:
            throw Failure(
                .partly, "the invitation expired or was withdrawn before it was used", hint: "run `quloud invite` again"
            )
        }
    }
}
