import QuloudCore
import QuloudOwner
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudLinks

extension LinkSystemTests {
    @Suite struct StreamTests {
        enum Obstacle: Sendable, CaseIterable { case olderOwner, slowLine }
        enum Fault: Sendable, CaseIterable { case breaks, lies, ignores }

        /// An owner of pieces, whose holders know the speed of its line.
        private func owner(in world: World, speed: Int = 50 << 20) async throws -> (TestOwner, [TestNode]) {
            let (node, holders) = try await world.linked(holders: [.holder, .holder])
            for holder in holders {
                try #require(holder.linkedSide.value).state.withLock {
                    $0.paces.note(speed, took: .seconds(1), from: .node(node.id), now: world.time.uptime)
                }
            }
            let owner = try TestOwner(on: node, quorum: 2) { settings in
                settings.pieces = PieceCounts(needed: 1, total: 2)
                // Too small to tell the holders anything about the line.
                (settings.cutFrom, settings.chunkSizes) = (1024, ChunkSizes(least: 8192, average: 16_384, most: 32_768))
            }
            owner.tree.write("/home/large", SeededEntropy(seed: 1).bytes(1_000_000))
            return (owner, holders)
        }

        private func requireNothingLeft(at holders: [TestNode]) async throws {
            for holder in holders {
                let side = try #require(holder.linkedSide.value)
                try await eventually {
                    side.state.withLock { $0.streamed.isEmpty && $0.streamRoom == StreamRule.bytesMax }
                }
            }
        }

        @Test func anInstalmentOfPiecesCostsOneRequest() async throws {
            try await World.with { world in
                let (owner, holders) = try await owner(in: world)
                let (streams, gets) = (Gathered<StreamRequest>(), Gathered<ChunkID>())
                world.network.intercept { crossing in
                    switch try? LinkMessage.parse(crossing.frame) {
                    case .stream(let request): streams.add(request)
                    case .get(let request): gets.add(request.chunk)
                    default: break
                    }
                    return LinkFate.pass
                }
                let result = try await owner.backup()
                #expect(result.chunksBelowQuorum == 0)
                let streamed = streams.all.flatMap(\.chunks)
                #expect(streamed.count > 5 * (streams.all.count + gets.all.count) / 2)
                #expect(Set(streamed).isDisjoint(with: gets.all))
                #expect(world.relayed.all.isEmpty)
                try await requireNothingLeft(at: holders)
                #expect(try await owner.restores(result.snapshot))
            }
        }

        @Test(arguments: Obstacle.allCases) func piecesAreAskedForSingly(despite obstacle: Obstacle) async throws {
            try await World.with { world in
                let (owner, _) = try await owner(in: world, speed: obstacle == .slowLine ? 1 << 20 : 50 << 20)
                let hasStreamed = Latest(false)
                world.network.intercept { crossing in
                    switch try? LinkMessage.parse(crossing.frame) {
                    case .feature where obstacle == .olderOwner: return LinkFate.drop
                    case .stream: hasStreamed.set(true)
                    default: break
                    }
                    return LinkFate.pass
                }
                #expect(try await owner.backup().chunksBelowQuorum == 0)
                #expect(!hasStreamed.value)
            }
        }

        @Test(arguments: Fault.allCases) func aStreamThatFailsLosesNothing(_ fault: Fault) async throws {
            try await World.with { world in
                let (owner, holders) = try await owner(in: world)
                let (network, first, hasStruck) = (
                    world.network, Promise<(holder: NodeID, id: UInt32)>(), Latest(false)
                )
                network.intercept { crossing in
                    let frame = crossing.frame
                    if case .stream? = try? LinkMessage.parse(frame), first.current == nil {
                        first.fulfil(.success((crossing.from, frame.id)))
                        hasStruck.set(fault == .ignores)
                        return fault == .ignores ? LinkFate.drop : LinkFate.pass
                    }
                    guard let (holder, id) = first.current, crossing.to == holder, frame.id == id + 2,
                        case .answer? = try? LinkMessage.parse(frame), !hasStruck.value
                    else { return LinkFate.pass }
                    hasStruck.set(true)
                    if fault == .breaks { network.breakLinks(between: crossing.from, and: holder) }
                    return LinkFate.replace(LinkMessage.answer(frame.body.reversed()).frame(id: frame.id))
                }
                let result = try await world.time.flowing { try await owner.backup() }
                #expect(hasStruck.value)
                #expect(result.chunksBelowQuorum == 0)
                let audit = try await owner.audit()
                #expect(audit.valid > 0 && audit.valid == audit.challenged)
                try await world.time.flowing { try await requireNothingLeft(at: holders) }
            }
        }

        @Test func aHolderGetsNoChunkWithoutATicket() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                let request = StreamRequest(mailbox: .numbered(1), chunks: [.numbered(1), .numbered(2)])
                for chunk in request.chunks {
                    let place = ChunkOffers.Place(mailbox: request.mailbox, chunk: chunk)
                    node.fabric.offers.add(Offer.Chunk(chunk, sealed: [1]), at: place, isLost: false)
                    if chunk == .numbered(2) { node.fabric.offers.change(place) { $0.addressees = [holders[0].id] } }
                }
                let session = try #require(holders[0].links.sessions(with: node.id).first)
                var responses: [LinkMessage?] = []
                for response in request.responses(to: try session.begin(request)) {
                    responses.append(try await session.response(response.id, timeout: .seconds(60))?.message)
                }
                #expect(responses == [.directions(.unknown), .answer([1])])
            }
        }
    }
}
