import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import Testing

extension LinkSystemTests {
    @Suite struct FaultTests {
        enum Fault: Sendable, CaseIterable { case breaks, stalls, stallsForward, stallsBack, lies }

        private static func corrupted(_ frame: LinkFrame) -> LinkFate {
            var body = frame.body
            body[body.count / 2] ^= 1
            return .replace(LinkFrame(kind: frame.kind, id: frame.id, body: body))
        }

        /// Strikes the link that carries the next chunk, as that sets out. The result tells whether it has.
        private func strike(_ fault: Fault, in world: World) -> Latest<Bool> {
            let (network, chunks, hasStruck) = (world.network, Gathered<Bool>(), Latest(false))
            network.intercept { crossing in
                guard crossing.frame.isLarge, chunks.add(true).count == 1 else { return LinkFate.pass }
                hasStruck.set(true)
                switch fault {
                case .breaks: network.breakLinks(between: crossing.from, and: crossing.to)
                case .stalls: network.stall(between: crossing.from, and: crossing.to)
                case .stallsForward: network.stall(from: crossing.from, to: crossing.to)
                case .stallsBack: network.stall(from: crossing.to, to: crossing.from)
                case .lies: return Self.corrupted(crossing.frame)
                }
                return LinkFate.pass
            }
            return hasStruck
        }

        @Test(arguments: Fault.allCases) func aBackupLosesNothing(_ fault: Fault) async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                // Only the relay can make up for a link that has ended.
                for member in [node] + holders { member.carrier.stopListening() }
                let owner = try TestOwner(on: node, quorum: 2)
                let hasStruck = strike(fault, in: world)
                let result = try await world.time.flowing { try await owner.backup() }
                #expect(hasStruck.value)
                #expect(result.chunksBelowQuorum == 0)

                node.links.setMembers([:])
                let audit = try await owner.audit()
                let held = try await holders[0].holdings().count
                #expect(audit.valid == 2 * held)
                #expect(try await owner.restores(result.snapshot))
            }
        }

        /// Time stands still, so the slow owner's chunks never arrive.
        @Test func aSlowOwnerHoldsUpNoOther() async throws {
            try await World.with { world in
                let (slow, holders) = try await world.members(holders: [.holder])
                let quick = try await world.add(9, .owner)
                world.enrol([slow, quick] + holders)
                for node in [slow, quick] { try await world.link(node, to: holders[0]) }
                let isStuck = Latest(false)
                world.network.intercept { crossing in
                    guard crossing.from == slow.id, crossing.frame.isLarge else { return LinkFate.pass }
                    isStuck.set(true)
                    return LinkFate.delay(.seconds(3600))
                }
                let stuck = Task { try await TestOwner(on: slow, quorum: 1).backup() }
                try await eventually { isStuck.value }
                let result = try await TestOwner(on: quick, quorum: 1, number: 2).backup()
                #expect(result.chunksBelowQuorum == 0)
                stuck.cancel()
                _ = try? await stuck.value
            }
        }

        /// With one holder, so that the relay is the only other way.
        @Test(arguments: [Fault.breaks, .stalls, .stallsForward]) func aRestoreFallsBack(_ fault: Fault) async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                holders[0].carrier.stopListening()
                let owner = try TestOwner(on: node, quorum: 1)
                let snapshot = try await owner.backup().snapshot
                let hasStruck = strike(fault, in: world)
                let isRestored = try await world.time.flowing { try await owner.restores(snapshot) }
                #expect(isRestored)
                #expect(hasStruck.value)
                #expect(world.relayed.all.count > 0)
            }
        }

        @Test func aHolderThatSendsWrongBytesSpoilsNeitherChainNorRestore() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let liars = Latest<Set<NodeID>>(Set(holders.map(\.id)))
                world.network.intercept { crossing in
                    let lies = crossing.frame.isLarge && liars.value.contains(crossing.from)
                    return lies ? Self.corrupted(crossing.frame) : LinkFate.pass
                }
                let owner = try TestOwner(on: node, quorum: 2)
                let result = try await owner.backup()
                #expect(result.chunksBelowQuorum == 0)

                for liar in holders.map(\.id) {
                    liars.set([liar])
                    #expect(try await owner.restores(result.snapshot))
                }
            }
        }

        @Test func aStaleCloneGivesWayToAHolderThatStillAnswers() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                let (holder, network, isPinged) = (holders[0].id, world.network, Latest(false))
                let original = try #require(node.links.paths[holder])
                // Holds the pong back, because one that comes in the instant of the new link proves nothing.
                network.intercept { crossing in
                    guard crossing.frame == LinkMessage.ping.frame(id: 0) else { return LinkFate.pass }
                    network.stall(between: crossing.from, and: crossing.to)
                    isPinged.set(true)
                    return LinkFate.pass
                }
                let carrier = network.carrier(for: holder, at: try ip("203.0.113.9"))
                let clone = LinkRecorder(try await carrier.dial(node.endpoint, expecting: node.id))
                clone.link.post(LinkMessage.hello(LinkHello(incarnation: 1, serves: true, addresses: [])).frame(id: 0))
                try await eventually { isPinged.value }
                // So far it looks like a holder that has restarted.
                #expect(node.links.paths[holder] != original)

                network.intercept { _ in LinkFate.pass }
                let linkedAt = world.time.uptime
                try await world.time.flow(until: { world.time.uptime > linkedAt })
                network.mend(between: node.id, and: holder)
                try await eventually { node.links.paths[holder] == original }
                #expect(clone.record.endings.isEmpty)
            }
        }

        @Test func aMalformedFrameEndsTheLinkAndAnUnknownOneDoesNot() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.holder])
                let peer = LinkRecorder(try await node.carrier.dial(holders[0].endpoint, expecting: holders[0].id))
                peer.link.post(LinkFrame(kind: 200, id: 1, body: [1, 2, 3]))
                peer.link.post(LinkFrame(kind: 2, id: 2, body: []))
                let frames = try await peer.frames(2)
                #expect(frames.contains(LinkFrame(kind: 3, id: 2, body: [])))

                peer.link.post(LinkFrame(kind: 6, id: 3, body: [1, 2, 3]))
                _ = try await peer.ending()
            }
        }
    }
}
