import QuloudCore
import QuloudLinks
import QuloudRuntime
import QuloudTestKit
import Testing

extension LinkSystemTests {
    /// How far a member, or anybody on the LAN, can make a node dial machines of its choice.
    @Suite struct DialLimitTests {
        /// Sends a `link` request with these addresses, and returns those of the response.
        private func tell(_ addresses: [LinkAddress], to holder: TestNode, as member: TestNode) async throws
            -> [LinkAddress]
        {
            let sent = SentRequest(clock: member.time, entropy: member.entropy)
            let hello = LinkHello(incarnation: 1, serves: false, addresses: addresses)
            return try await member.connection.ask(holder.id, .link, timeout: .seconds(60)) { address in
                sent.make({ LinkRequest(context: $0, hello: hello).encoded }, for: holder.id, at: address)
            } accept: { bytes in
                try? LinkResponse.verified(Array(bytes), from: holder.id, request: sent.hash).addresses
            }
        }

        @Test func aListCausesTenDialsAtMost() async throws {
            try await World.with { world in
                let (member, holders) = try await world.members(holders: [.holder])
                var told: [LinkAddress] = try (1...8).map { .endpoint(try endpoint("198.51.100.\($0)")) }
                for name in 1...4 {
                    let addresses = try (1...5).map { try ip("192.0.2.\(10 * name + $0)") }
                    world.network.setAddresses(addresses, for: "target\(name).example")
                    told.append(.name("target\(name).example", port: 22))
                }
                _ = try await tell(told, to: holders[0], as: member)
                try await world.time.flow { world.time.uptime > .seconds(60) }
                #expect(world.network.dials.count == 10)
            }
        }

        @Test func aMemberGetsOneDialBackInTwoSecondsAndNoResult() async throws {
            try await World.with { world in
                let (member, holders) = try await world.members(holders: [.holder, .holder])
                let (closed, open) = (try endpoint("198.51.100.1"), holders[1].endpoint)
                var responses: Set<[LinkAddress]> = []
                for _ in 0..<20 { responses.insert(try await tell([.endpoint(closed)], to: holders[0], as: member)) }
                try await world.time.flow { world.time.uptime > .seconds(3) }
                responses.insert(try await tell([.endpoint(open)], to: holders[0], as: member))
                try await world.time.flow { world.time.uptime > .seconds(30) }
                #expect(world.network.dials.map(\.endpoint) == [closed, open])
                #expect(responses == [[.endpoint(holders[0].endpoint)]])
            }
        }

        @Test func aForgedAnnouncementLeadsOnlyToTheLANAndToNoLink() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.members(holders: [.relayedHolder])
                let forger = try await world.add(9, .holder)
                forger.links.setMembers([node.id: MemberRole.usual])
                for place in [try endpoint("198.51.100.1"), try endpoint("192.168.2.9"), forger.endpoint] {
                    node.links.found(holders[0].id, at: place)
                }
                try await world.time.flow { world.time.uptime > .seconds(30) }
                #expect(world.network.dials.map(\.endpoint) == [forger.endpoint])
                #expect(!node.isLinked(to: holders[0]))
            }
        }

        @Test(arguments: [false, true]) func aNodeThatItsBrokerRefusesRedialsEverLess(isRefused: Bool) async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                node.isRefused.set(isRefused)
                world.enrol(holders)
                node.links.noteRelay(isAway: true)
                let running = Task { await node.links.run() }
                defer { running.cancel() }
                try await world.time.flow { world.time.uptime > .seconds(500) }
                let late = world.network.dials.count { $0.from == node.id && $0.at > .seconds(200) }
                #expect(isRefused ? late <= 2 : late >= 4, "\(late) dials")
            }
        }
    }
}
