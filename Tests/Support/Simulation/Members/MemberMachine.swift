import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudRuntime
import QuloudTestKit

/// A node whose components run under the real `Supervisor`. Its owner role only keeps one backup running.
final class MemberMachine: Sendable {
    struct Settings: Sendable, Equatable {
        /// Its own address if it is the host.
        var broker = ""
        var isHost = false
        /// The broker cannot start with this.
        var isPortTaken = false
        /// Applies in place.
        var limit = 0
        /// Restarts the owner role.
        var label = 0
    }

    /// What lasts from a start to the next stop.
    struct Process: Sendable {
        let supervisor: Supervisor<Settings>
        let states: ComponentStates
        let operations: OperationTable
        let friends: FriendBook
        let backup: Task<Void, Never>
    }

    static let coHostPort: UInt16 = 4223

    let name: String
    let keys: NodeKeys
    let store = InMemoryStateStore()
    let ports: SimulatedMemberPorts
    let stage: GreenStage
    /// As in its configuration file.
    let settings = Latest(Settings())
    let process = Latest<Process?>(nil)
    let hosting = Latest<Hosting?>(nil)
    let hasDisk = Latest(true)

    // What the oracle looks at.
    let retired = Latest<Set<NodeID>>([])
    let appliedLimit = Latest(0)
    let serverStarts = Latest(0)
    let backupAttempts = Latest(0)

    init(_ number: Int, among brokers: SimulatedBrokers, on stage: GreenStage) throws {
        name = "node\(number)"
        keys = try NodeKeys(secret: SecretBytes(copying: World.nodeSecret(number)))
        ports = SimulatedMemberPorts(
            node: keys.id, ip: "10.0.0.\(number)", state: StateDirectory(store), settings: settings, brokers: brokers)
        self.stage = stage
    }

    var address: String { "\(ports.ip):4222" }
    var hub: HubService? { hosting.value?.hub?.service }

    func context(_ friends: FriendBook = FriendBook()) -> MembershipContext {
        MembershipContext(
            keys: keys, state: ports.state, friends: friends, time: stage.clock, entropy: stage.freshEntropy(),
            logger: stage.logger(name), retire: { gone in self.retired.update { _ = $0.insert(gone.node) } })
    }

    func start() async throws {
        let states = ComponentStates(stage.clock)
        let operations = OperationTable(stage.clock)
        let friends = FriendBook()
        let supervisor = Supervisor(
            components(context(friends)), settings: settings.value, states: states, time: stage.clock,
            note: stage.logger(name).noting, willStop: operations.release)
        let backup = Task {
            _ = try? await operations.run(RunningOperation("backup", from: .command, canPause: true)) {
                try await states.awaitRunning(.owner)
                operations.noteUse(of: .owner)
                self.backupAttempts.update { $0 += 1 }
                try await Promise<Void>().value()
            }
        }
        process.set(
            Process(supervisor: supervisor, states: states, operations: operations, friends: friends, backup: backup))
        try await states.awaitStart()
    }

    func stop() async {
        guard let running = process.value else { return }
        process.set(nil)
        await running.operations.close()
        await running.supervisor.stop()
    }

    /// As `quloud config set`: a change that the node refuses is taken out of the file again.
    func reload(_ change: (inout Settings) -> Void) async throws {
        let old = settings.value
        var new = old
        change(&new)
        settings.set(new)
        do {
            _ = try await process.value?.supervisor.reconfigure(new, affecting: [.membership, .broker, .owner])
        } catch {
            settings.set(old)
            throw error
        }
    }

    func join(_ host: MemberMachine) async throws {
        guard let hub = host.hub else { throw Failure(.failed, "\(host.name) is no host") }
        let invitation = try await hub.invite(name, isTicket: false, within: .seconds(600))
        let authority = try ports.authority(at: host.address)
        let channel = JoinChannel(authority: Certificates.fingerprint(pem: authority) ?? Bytes32())
        let guest = Guest(invitation.code, over: channel, as: keys, login: keys.id.value)
        let door = SimulatedDoor(address: host.address, authority: authority, brokers: ports.brokers)
        let welcome = try await guest.join(over: PatientDoorLine(line: door, time: stage.clock))
        try ports.state.authority.write(authority)
        try ports.state.roster.write(KnownRoster([], of: welcome.fabricKey))
        settings.update { $0.broker = host.address }
    }
}
