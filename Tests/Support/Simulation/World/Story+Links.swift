import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit

/// What happens only in worlds with links.
extension Story {
    func beginLinkFaults() {
        guard let links = world.links else { return }
        let weather = world.profile.weather
        let badness: Double = weather == .calm ? 0 : weather == .mild ? 0.01 : 0.05
        let odds = links.draw { draw -> LinkFaults.Odds in
            let trouble = badness * draw.unit() / 2
            let lie = draw.chance(0.6) ? badness * draw.unit() * 2 : 0
            return LinkFaults.Odds(trouble: trouble, lie: lie)
        }
        links.faults.begin(odds)
    }

    /// After the action with this number.
    func playLinkEpisodes(after action: Int) async {
        guard let links = world.links else { return }
        if links.draw({ $0.chance(0.2) }) { await workWithoutBroker(links) }
        guard links.draw({ $0.chance(0.1) }),
            let keys = try? NodeKeys(secret: SecretBytes(copying: World.nodeSecret(150 + action)))
        else { return }
        world.begins("the removal of a member")
        await links.playRemoval(of: keys, over: world.fabric)
    }

    /// An audit and a restore, while the other faults go on. The broker may return before they end.
    private func workWithoutBroker(_ links: LinkWorld) async {
        guard !needsRecovery else { return }
        if kept.isEmpty { await backup(owner) }
        guard !needsRecovery, let snapshots = try? await owner.context().catalog.snapshots(),
            let snapshot = links.draw({ $0.one(of: snapshots) })
        else { return }
        world.tally.fault(LinkFault.brokerAway.rawValue)
        // A daemon may be about to record what it found out before.
        await beginOutage(links, restarts: world.profile.isDaemon || links.draw { $0.chance(0.3) })
        let length = links.draw { $0.seconds(30...900) }
        let outage = world.spawn { [self] in
            try? await world.scheduler.sleep(for: length)
            endOutage(links)
        }
        await auditWithoutBroker(links)
        await restore(snapshot)
        outage.cancel()
        await outage.value
    }

    func beginOutage(_ links: LinkWorld, restarts: Bool) async {
        world.log("the broker goes away")
        world.setBrokerHeldAway(true)
        if restarts { owner.crash() }
        try? await world.scheduler.sleep(for: .seconds(10))
        links.oracle.beginOutage(for: owner.machine?.node)
    }

    func endOutage(_ links: LinkWorld) {
        world.log("the broker is back")
        links.oracle.endOutage()
        world.setBrokerHeldAway(false)
    }

    func auditWithoutBroker(_ links: LinkWorld) async {
        guard let result = await audit(.all(on: nil)), result.wasBrokerAway else { return }
        links.reach(.auditedWithoutBroker)
        if !result.unasked.isEmpty { links.reach(.holderUnasked) }
    }
}
