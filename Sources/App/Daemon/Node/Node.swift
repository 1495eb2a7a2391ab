import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudMembership
import QuloudNotifications
import QuloudOwner
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// A node put together: what its components share, and the list of them. The daemon and commands run the same ones.
final class Node: Sendable {
    let environment: NodeEnvironment
    let hold: DirectoryHold
    let network: NodeNetwork
    let states = ComponentStates(SystemTime())
    let operations: OperationTable
    let extensions: ExtensionList
    let follower: RosterFollower

    let owner = Latest<OwnerRole?>(nil)
    let holder = Latest<HolderRole?>(nil)
    let strangerStore = Latest<HolderRole?>(nil)
    let hosting = Latest<Hosting?>(nil)
    private let coHost = Latest<CoHostService?>(nil)

    // These outlive the roles' restarts.
    let board = WorkBoard(SystemTime(), resting: Allocator.givesBackFreedMemory)
    let background: Background
    private let grants: Grants
    private let absences: Absences
    private let retirement: NodeRetirement
    private let membership: MembershipContext

    init(_ configuration: Configuration, for purpose: NodeEnvironment.Purpose, under hold: DirectoryHold) throws {
        let logger = hold.logger
        let directory = DataDirectory(path: configuration.node.dataDirectory, note: logger.noting)
        try directory.checkFileSystem(configuration.holder, withBlobs: false)
        environment = NodeEnvironment(
            purpose: purpose, directory: directory, keys: try directory.nodeKeys(), logger: logger,
            configuration: Latest(configuration))
        self.hold = hold
        network = NodeNetwork(environment)
        operations = OperationTable(SystemTime(), in: directory.state, note: logger.noting)
        extensions = ExtensionList { [operations, states] name throws(Failure) in
            operations.noteUse(of: name)
            try states.isRunning(name)
        }
        background = Background(
            SystemTime(), onlyIf: configuration.limits.onlyIf, commands: ShellCommands(), in: directory.state)
        grants = Grants(in: directory.state)
        absences = Absences(in: directory.state)
        retirement = NodeRetirement(
            owner: { [owner] in owner.value?.service }, grants: grants, absences: absences,
            in: directory.hasOwner ? directory.state : nil)
        membership = MembershipContext(
            keys: environment.keys, state: directory.state, friends: environment.friends, time: SystemTime(),
            entropy: SystemEntropy(), logger: logger, retire: retirement.retire, grant: retirement.grant)
        follower = RosterFollower(
            NetworkHostConnection(network: network, identity: environment.keys.identity), membership)
    }

    /// Those that the purpose needs, each after the ones that it depends on.
    var components: [any Component<Configuration>] {
        let isDaemon = environment.isDaemon
        let usesFabric = environment.purpose != .command(needsFabric: false)
        var all: [any Component<Configuration>] = [
            MembershipComponent(environment: environment, context: membership, follower: follower, states: states)
        ]
        if usesFabric { all.append(BrokerComponent(environment: environment, network: network)) }
        all.append(LinksComponent(environment, network))
        if usesFabric { all.append(LinkPortComponent(environment: environment, network: network)) }
        if isDaemon {
            all.append(
                CoHostComponent(
                    environment: environment, context: membership, network: network, follower: follower, slot: coHost))
        }
        if usesFabric {
            all.append(StrangerDoorComponent(environment: environment, context: membership, network: network))
            all.append(StrangersComponent(environment: environment, network: network, owner: owner))
            all.append(ConnectionComponent(environment: environment, network: network, coHost: coHost))
        }
        for type in NodeExtensions.all {
            all.append(
                ExtensionComponent(
                    type: type, environment: environment, list: extensions, states: states, owner: owner,
                    services: { self.services }))
        }
        all.append(
            OwnerComponent(
                environment: environment, network: network, background: background, board: board,
                extensions: extensions,
                retirement: retirement, slot: owner))
        if isDaemon || environment.isRecovery { all.append(hostingComponent) }
        return isDaemon ? all + daemonComponents : all
    }

    private var daemonComponents: [any Component<Configuration>] {
        let router = RequestRouter(as: environment.keys, time: SystemTime(), note: environment.logger.noting)
        return [
            TakeoverComponent(environment: environment, context: membership, network: network, hosting: hosting),
            HolderComponent(
                environment: environment, network: network, grants: grants, absences: absences, router: router,
                extensions: extensions, owner: owner, slot: holder),
            StrangerStoreComponent(
                environment: environment, network: network, owner: owner, friends: holder, slot: strangerStore),
            RequestsComponent(network: network, router: router, extensions: extensions, owner: owner),
            ScheduleComponent(environment: environment, operations: operations, owner: owner),
        ]
    }

    var hostingComponent: HostingComponent {
        var access = BrokerHost.OwnerAccess()
        access.keys = { [owner] in owner.value?.service.context.keys }
        // A recovery's custody log may not be written yet.
        if !environment.isRecovery { access.record = { await self.record($0) } }
        return HostingComponent(
            environment: environment, context: membership, network: network, owner: access, ownerChanges: owner.changes,
            coHost: { () throws(Failure) in try self.use(.coHost, self.coHost) }, slot: hosting)
    }

    /// What a running component offers. The current operation is stopped before that component is.
    /// - Returns: nil if the component is off.
    func use<Value>(_ name: ComponentName, _ slot: Latest<Value?>) throws(Failure) -> Value? {
        operations.noteUse(of: name)
        return try states.isRunning(name) ? slot.value : nil
    }

    /// What was missed is made up for with the next change, or when the owner starts.
    private func record(_ members: MemberList) async {
        guard let owner = owner.value?.service else { return }
        do { if try await owner.note(members) { try await owner.saveForRecovery() } } catch {
            environment.logger.tellFailure(
                of: "custody log", error, saying: "cannot record a membership change in the custody log yet")
        }
    }
}
