import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit

extension Ending {
    /// 16: without the broker, the newest snapshot is restored if linked holders have all of it. An owner that restarts
    /// meanwhile has to find those again that it can dial.
    func checkWithoutBroker() async {
        let (world, owner) = (story.world, story.owner)
        guard let links = world.links, let machine = owner.machine,
            let snapshot = try? await owner.context().catalog.snapshots().last
        else { return }
        let listed = await owner.perform("check") { try await Story.chunks(of: snapshot, $0.context) }
        guard case .success(let chunks) = listed, !machine.linked.isEmpty else { return }
        let reachable = links.machines.filter { !$0.traits.isBehindNAT }.map(\.node)
        let dialable = machine.linked.intersection(reachable)
        let restarts = links.draw { $0.chance(0.5) }
        await story.beginOutage(links, restarts: restarts)
        defer { story.endOutage(links) }
        let catalog = await owner.context().catalog
        try? await world.scheduler.sleep(for: .seconds(60))
        if !machine.linked.isEmpty {
            if restarts { links.reach(.restartedWithoutBroker) }
            await story.auditWithoutBroker(links)
        }
        let linked = machine.linked.union(dialable)
        let isThere = try? await LinkOracle.finds(chunks, on: linked, in: catalog) { replica in
            world.oracle.holders(of: replica.chunk).contains(replica.node)
        }
        guard isThere == true else { return }
        if await restoreExactly(snapshot) { return links.reach(.restoredWithoutBroker) }
        let names = linked.sorted().map(\.short)
        world.oracle.violate(
            .restoreLinked, "\(snapshot.id.short) is not restored without the broker, and \(names) have all of it")
    }
}
