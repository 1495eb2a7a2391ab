import QuloudCore
import QuloudLinks
import QuloudTestKit
import Testing

/// Notes where it would have dialled, and never gets through.
final class RecordingPuncher: HolePuncher, PunchPort {
    let number: UInt16 = 40000
    let targets = Gathered<Endpoint>()

    func reservePort() -> any PunchPort { self }
    func outside(seenBy broker: Endpoint) -> Endpoint? { nil }

    func punch(to endpoint: Endpoint, from own: IPAddress?, expecting node: NodeID) throws(LinkError) -> any Link {
        targets.add(endpoint)
        throw LinkError(.silent, "\(endpoint) did not respond")
    }
}

extension LinkSystemTests {
    @Suite struct PunchTests {
        @Test func aMemberPaysForTheBurstsThatItIntroduces() async throws {
            try await World.with { world in
                let (member, holders) = try await world.members(holders: [.holder, .holder, .holder])
                let puncher = RecordingPuncher()
                holders[0].puncher.set(puncher)
                let far = LinkRecorder(try await member.carrier.dial(holders[0].endpoint, expecting: holders[0].id))
                far.link.post(LinkMessage.hello(LinkHello(incarnation: 1, serves: false, addresses: [])).frame(id: 0))
                let offer = PunchOffer([try endpoint("198.51.100.7", port: 40000)])
                for id in 1...30 {
                    far.link.post(LinkMessage.introduced(holders[1 + id % 2].id, offer).frame(id: UInt32(id)))
                }
                let answers = try await far.frames(31).dropFirst().map { try PunchOffer(encoded: $0.body) }
                try #require(answers.count { !$0.endpoints.isEmpty } == PunchBudget.perPeer)
                try await eventually { puncher.targets.all.count == PunchBudget.perPeer }
            }
        }
    }
}
