import QuloudConfiguration
import QuloudCore
import QuloudNATS
import QuloudRuntime

/// The broker that the configuration names: it runs the node's own, or has the settings for another.
struct BrokerComponent: Component {
    let name = ComponentName.broker
    let follows = [ComponentName.membership]
    let environment: NodeEnvironment
    let network: NodeNetwork

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        await network.disconnect(because: NodeNetwork.noBroker)
        // Only a holder would use the broker of a rescued node, which no other machine can reach.
        let isNeeded = environment.isDaemon || !RescuedNode.isHere(configuration, for: environment.purpose)
        guard isNeeded, !environment.isSolitary(configuration) else {
            startup.ready()
            return await untilCancelled()
        }
        let provider: NATSProvider
        do {
            provider = try await NATSProvider.open(
                configuration, directory: environment.directory, as: environment.keys.identity,
                front: BrokerFront(network: network),
                log: environment.logger.noting)
        } catch  where environment.purpose == .daemon(requiresBroker: true) { throw FatalFailure(error) }
        network.isMetered.set(await provider.broker?.hasFront == true && configuration.limits.hasRateLimit)
        await startup.offer(provider, in: network.provider) {
            if environment.isDaemon, provider.hub != nil { await provider.keepRoom() }
        }
        await provider.close()
    }

    func apply(_ new: Configuration, replacing old: Configuration) async throws -> Bool {
        guard let provider = network.provider.value else { return environment.isSolitary(new) }
        guard !environment.isSolitary(new) else { return false }
        var unaffected = old
        unaffected.fabric.patience = new.fabric.patience
        unaffected.broker.publicHost = new.broker.publicHost
        guard unaffected.fabric == new.fabric else { return false }
        guard let broker = provider.broker else { return true }
        guard new.hostsStrangers == old.hostsStrangers else { return false }
        // A certificate of the user's own has to match the public name.
        let isSameName = old.broker.publicHost == new.broker.publicHost
        guard unaffected.broker == new.broker, isSameName || old.broker.isShared && new.broker.isShared else {
            return false
        }
        let hasFront = await broker.hasFront
        // A server that has the port to itself must give it up for a limit.
        if !hasFront, new.limits.hasRateLimit, await !broker.config.listensOnLoopbackOnly { return false }
        network.isMetered.set(hasFront && new.limits.hasRateLimit)
        return true
    }
}
