import QuloudConfiguration
import QuloudCore
import QuloudMembership
import QuloudNATS
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The host's side of an open network.
struct StrangerDoorComponent: Component {
    let name = ComponentName.strangerDoor
    let needs = [ComponentName.broker]
    let environment: NodeEnvironment
    let context: MembershipContext
    let network: NodeNetwork
    let linkNumber = Latest(0)

    func apply(_ new: Configuration, replacing old: Configuration) async throws -> Bool {
        guard new.hostsStrangers, let desk = network.strangers.desk.value else { return false }
        desk.policy.set(policy(new))
        adopt(new.strangers)
        try await desk.reload()
        return true
    }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        // A closed network applies the rates to clients without a login.
        adopt(configuration.strangers)
        guard configuration.hostsStrangers, let provider = network.provider.value, let server = provider.broker,
            let secret = provider.hub?.secret, let authority = try provider.hub?.link(at: "", number: 0)?.authority
        else { return }
        guard await server.config.strangers != nil else { throw StrangersRequest.clusterConflict }
        let log = environment.logger.noting
        let accounts = StrangerAccounts(on: server, users: network.strangers.users) {
            // A recovering host does not know yet how often it has replaced its link.
            let numbers = environment.isRecovery ? Array(Configuration.Strangers.linkNumbers) : [linkNumber.value]
            return numbers.map { OpenLink.password(secret: secret, number: $0) }
        }
        let desk = try StrangerDesk(of: accounts, network: authority, policy: policy(configuration), context)
        try await desk.reload()
        try await accounts.prepareStreams(log: log)
        await startup.offer(desk, in: network.strangers.desk) {
            await withDiscardingTaskGroup { group in
                group.addTask { await accounts.keepRoom(log: log) }
                await desk.run()
            }
        }
    }

    private func adopt(_ settings: Configuration.Strangers) {
        linkNumber.set(settings.linkNumber)
        network.strangers.limit(to: settings)
    }

    private func policy(_ configuration: Configuration) -> DoorPolicy {
        var policy = configuration.strangers.limits
        policy.isOpen = configuration.strangers.door == .open
        guard environment.isRecovery else { return policy }
        // All its strangers come back at once, and the recovery waits for them.
        policy.strangersMax = 256
        policy.joinsPerHour = 256
        policy.workBits = min(policy.workBits, 16)
        return policy
    }
}
