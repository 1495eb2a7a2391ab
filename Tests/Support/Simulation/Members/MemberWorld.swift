import QuloudCore
import QuloudMembership
import QuloudRuntime
import QuloudServices

/// `members-agree` and `reload-in-place`: a network in which members come and go, settings change, and the broker
/// becomes a cluster, until its host is lost and a member takes over.
final class MemberWorld {
    let stage: GreenStage
    let brokers: SimulatedBrokers
    var host: MemberMachine
    var members: [MemberMachine] = []
    private var all: [MemberMachine]
    /// The nodes that each machine has seen in a roster.
    private var known: [NodeID: Set<NodeID>] = [:]

    init(on stage: GreenStage) throws {
        self.stage = stage
        brokers = SimulatedBrokers(on: stage)
        host = try MemberMachine(1, among: brokers, on: stage)
        all = [host]
    }

    /// - Throws: `Violation`.
    func run() async throws {
        host.settings.set(MemberMachine.Settings(broker: host.address, isHost: true))
        try await host.start()
        for _ in 0..<4 { try await invite() }
        try await expectAgreement()
        for _ in 0..<stage.draw({ $0.int(4...10) }) {
            brokers.loss.set(stage.draw { $0.chance(0.5) ? 0.1 : 0 })
            try await drawEvent()
            try await expectAgreement()
        }
        try await takeOver()
    }

    func end() async { for machine in all { await machine.stop() } }

    private func drawEvent() async throws {
        let machine = stage.draw { $0.one(of: members + [host, host]) } ?? host
        switch stage.draw({ $0.index(8) }) {
        case 0: try await changeLimit(of: machine)
        case 1: try await changeLabel(of: machine)
        case 2: try await refuseChange(of: machine)
        case 3: try await loseDisk(of: machine)
        case 4: try await reboot(machine)
        case 5: try await invite()
        case 6: if members.count > 4 { _ = try await removeMember() }
        default: try await changeHosts()
        }
    }

    private func reboot(_ machine: MemberMachine) async throws {
        stage.log("\(machine.name) reboots")
        await machine.stop()
        try await stage.clock.sleep(for: stage.draw { $0.seconds(1...120) })
        try await machine.start()
    }

    private func invite() async throws {
        brokers.loss.set(0)
        let machine = try MemberMachine(all.count + 1, among: brokers, on: stage)
        stage.log("\(machine.name) joins")
        all.append(machine)
        try await machine.join(host)
        try await machine.start()
        members.append(machine)
    }

    /// Takes the newest member, which is never a co-host.
    func removeMember() async throws -> MemberMachine {
        let machine = members.removeLast()
        stage.log("\(machine.name) is removed")
        try await remove(machine)
        return machine
    }

    func remove(_ machine: MemberMachine) async throws {
        _ = try await host.hub?.remove(machine.name)
        try await host.hub?.retire(RetiredNode(machine.keys.id, name: machine.name))
    }

    /// Makes the first two members co-hosts, or ends that.
    private func changeHosts() async throws {
        let chosen = members.prefix(2)
        let wasCluster = await host.hosting.value?.status(isFresh: true).isCluster == true
        stage.log(wasCluster ? "the cluster ends" : "a cluster forms")
        for machine in chosen where !wasCluster {
            try await insisting {
                try await machine.hosting.value?.offer(host: nil, port: MemberMachine.coHostPort, routePort: 6222)
            }
        }
        var services = stage.services(of: host.keys.id, owner: nil)
        services.roles.hosting = { [host] in host.hosting.value }
        services.friends = host.process.value?.friends ?? FriendBook()
        _ = try await services.perform(ChangeHostsRequest(chosen.map(\.name), removes: wasCluster)) { _ in }
        try await expect(.membersAgree, "the servers follow the change of hosts") {
            let status = await host.hosting.value?.status(isFresh: true)
            return brokers.servers.value.count == (wasCluster ? 1 : 3) && status?.isWhole == !wasCluster
        }
    }

    /// As a person repeats a command that a lost message or a power cut has ended.
    func insisting(_ command: () async throws -> Void) async throws {
        for _ in 0..<20 {
            guard (try? await command()) == nil else { return }
            try await stage.clock.sleep(for: .seconds(2))
        }
        try await command()
    }

    // MARK: Oracle

    func expectAgreement() async throws {
        let current = Set((members + [host]).map(\.keys.id))
        for machine in members + [host] where machine.process.value != nil {
            let id = machine.keys.id
            try await expect(.membersAgree, "\(machine.name) has the roster of \(host.name)") {
                let roster = machine.process.value?.friends.roster
                return roster?.host == host.keys.id && roster.map { Set($0.names.keys) } == current
            }
            let gone = known[id, default: []].subtracting(current)
            try await expect(.membersAgree, "\(machine.name) has retired those that are gone, and nobody else") {
                gone.isSubset(of: machine.retired.value) && machine.retired.value.isDisjoint(with: current)
            }
            known[id, default: []].formUnion(current)
        }
        try await expect(.membersAgree, "the brokers let in the members, and nobody else") {
            brokers.servers.value.values.allSatisfy { !$0.isDoorOpen && $0.members.union([host.keys.id]) == current }
        }
    }

    func expect(
        _ invariant: Invariant, _ text: String, within patience: Duration = .seconds(400), _ holds: () async -> Bool
    )
        async throws
    {
        let end = stage.clock.uptime + patience
        while await !holds() {
            guard stage.clock.uptime < end else {
                throw Violation(invariant: invariant.rawValue, text: "expected: \(text)")
            }
            try await stage.clock.sleep(for: .seconds(1))
        }
    }
}
