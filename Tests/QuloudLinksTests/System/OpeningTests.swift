import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudLinks

extension LinkSystemTests {
    @Suite struct OpeningTests {
        @Test(arguments: QuestionKind.allCases.filter { $0 != .retrieve }, [32, 33])
        func aSearchOfALargeNetworkOpensNoLinks(kind: QuestionKind, peers: UInt8) async throws {
            try await World.with { world in
                let node = try await world.add(1, .owner)
                let members = (0..<peers).map { NodeID(SHA256.hash([$0])) }
                node.links.setMembers(Dictionary(uniqueKeysWithValues: members.map { ($0, MemberRole.usual) }))
                for member in members {
                    _ = try? await node.fabric.ask(member, kind, timeout: .seconds(1)) { _ in
                        [0]
                    } accept: { _ in
                        true
                    }
                }
                let attempts = node.links.state.withLock(\.peers.count)
                let takesTheRelay = peers > 32 && [.room, .job, .trust].contains(kind)
                #expect(attempts == (takesTheRelay ? 0 : members.count))
            }
        }
    }
}
