import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Synchronization
import Testing

extension LinkSystemTests {
    @Suite struct AbsenceTests {
        /// Nothing marks the holder as silent here, as when the broker has failed with it.
        @Test func aHolderThatFellSilentIsAskedLast() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                holders[0].carrier.stopListening()
                let owner = try TestOwner(on: node, quorum: 2)
                try await owner.backup()
                world.network.stall(between: node.id, and: holders[0].id)
                node.links.noteMove()
                try await world.time.flow(until: { node.fabric.isAbsent(holders[0].id) })
                let chunk = try await owner.chunk(at: holders[0])
                for _ in 0..<20 { _ = try await ChunkFetcher(owner.context).fromHolders(chunk) }
                #expect(world.relayed.all.isEmpty)
            }
        }

        @Test func aLivenessCheckDoesNotWaitTwiceForAHolderThatLostPower() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                holders[0].carrier.stopListening()
                let (owner, victim) = (try TestOwner(on: node, quorum: 2), holders[0].id)
                try await owner.backup()
                world.network.stall(between: node.id, and: victim)
                let broadcasts = Mutex<Set<ReturnAddress?>>([])
                world.broker.intercept { crossing in
                    if crossing.kind == .question(.announce) {
                        broadcasts.withLock { _ = $0.insert(crossing.returnAddress) }
                    }
                    return crossing.node == victim ? Fate.drop : Fate.pass
                }
                node.links.noteMove()
                try await world.time.flow(until: { node.fabric.isAbsent(victim) })
                let roll = try await world.time.flowing { try await RollCall(owner.context).run() }
                #expect(Array(roll.silent.keys) == [victim])
                #expect(broadcasts.withLock(\.count) == 1)
            }
        }

        @Test func aSilentHolderIsAbsentBeforeTheCarrierHasClosedItsLink() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.members(holders: [.holder])
                node.carrier.stopListening()
                node.carrier.listen(
                    port: node.endpoint.port, admits: { _ in true },
                    accepted: { [links = node.links] in links.accept(LingeringLink($0)) })
                try await world.link(holders[0], to: node)
                world.network.stall(between: node.id, and: holders[0].id)
                node.links.noteMove()
                try await world.time.flow(until: { !node.isLinked(to: holders[0]) })
                #expect(node.fabric.isAbsent(holders[0].id))
            }
        }

        @Test(arguments: [true, false]) func aCommandLearnsWhetherItsDaemonsLinkIsLocal(isLAN: Bool) async throws {
            try await World.with(isLAN: isLAN) { world in
                let (daemon, holders) = try await world.linked(holders: [.holder])
                let holder = holders[0].id
                var settings = LinkSettings()
                settings.isBesideDaemon = true
                let command = PeerLinks(
                    as: try Fixture.node(1).identity, over: daemon.carrier, settings: settings,
                    book: PeerBook(AddressBook(), save: { _ in }), time: world.time, entropy: SeededEntropy(seed: 9),
                    note: { _ in })
                defer { command.close() }
                command.setMembers([holder: MemberRole.usual])
                command.noteOwnEndpoint(daemon.endpoint)
                await command.survey()
                let fabric = LinkChannel(BrokerChannel(daemon.connection), links: command)
                #expect(command.paths[holder] == .direct(daemon.endpoint, isLocal: isLAN, isIncoming: true))
                world.network.breakLinks(between: daemon.id, and: daemon.id)
                try await eventually { fabric.isAbsent(holder) == isLAN }
            }
        }

        /// These owners never give a chunk up, so the backup ends only if it notices that the holder is gone.
        @Test func aBackupGoesOnWithoutAHolderThatLostPower() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                for member in [node] + holders { member.carrier.stopListening() }
                let (victim, others) = (holders[0].id, [node.id, holders[1].id])
                let (network, isOff) = (world.network, Latest(false))
                world.broker.intercept { crossing in
                    if crossing.kind == .ticket, !isOff.value {
                        isOff.set(true)
                        for other in others { network.stall(between: other, and: victim) }
                    }
                    let isVictims = crossing.node == victim || crossing.address == .node(victim)
                    return isOff.value && isVictims ? Fate.drop : Fate.pass
                }
                let owner = try TestOwner(on: node, quorum: 2)
                let result = try await world.time.flowing { try await owner.backup() }
                #expect(!result.isProtected && result.chunksBelowQuorum > 0)
                #expect(try await world.time.flowing { try await owner.restores(result.snapshot) })
            }
        }
    }
}

/// A link that never reports its end.
private final class LingeringLink: Link {
    private let link: any Link

    init(_ link: any Link) { self.link = link }

    var peer: NodeID { link.peer }
    var remote: Endpoint { link.remote }
    var progress: UInt64 { link.progress }

    func start(
        receive: @escaping @Sendable (LinkFrame, Duration) -> Void, closed: @escaping @Sendable (LinkError) -> Void
    ) { link.start(receive: receive, closed: { _ in }) }

    func post(_ frame: LinkFrame) { link.post(frame) }
    func send(_ frame: LinkFrame) async throws(LinkError) { try await link.send(frame) }
    func spread(by flow: EvenFlow) { link.spread(by: flow) }
    func close() { link.close() }
}
