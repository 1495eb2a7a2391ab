import QuloudCore
import QuloudRuntime

extension OwnerContext {
    /// What a new machine would have: the keys, an empty catalog, and no knowledge of any destination. It has no own
    /// store until one is configured, and its client refuses every change.
    /// - Parameter asksPeers: false for the rehearsal of a store, which must not get any help from holders.
    package func rehearsing(_ form: RehearsalForm, over scratch: any OwnerCatalog, asksPeers: Bool) -> OwnerContext {
        var fresh = settings
        fresh.rehearsal = form
        fresh.isAlone = !asksPeers
        // Releases wait for a rehearsal, so it must not sit out a long outage.
        fresh.brokerPatience = min(fresh.brokerPatience, .seconds(60))
        if !asksPeers { fresh.strangers = nil }
        let context = OwnerContext(
            keys: keys, catalog: scratch,
            broker: asksPeers ? client.network.broker : BrokerChannel(in: ConnectionSlot()), time: time,
            entropy: entropy, settings: fresh, ownNode: ownNode, limits: limits, links: asksPeers ? links : nil)
        context.destinations.memberName.set(destinations.memberName.value)
        return context
    }
}
