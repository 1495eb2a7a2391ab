import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// Episodes that only households with links have.
extension GreenWorld {
    func playLinkEpisode() async throws {
        guard let links = stage.links, let machine = owner.disk.machine, links.draw({ $0.chance(0.3) }) else { return }
        let set = plan.sets[links.draw { $0.index(plan.sets.count) }]
        if links.draw({ $0.chance(0.5) }) {
            try await backUp(set, overTroubled: links)
        } else {
            try await loseBroker(restoring: set, on: machine, links)
        }
    }

    private func backUp(_ set: BackupSet, overTroubled links: LinkWorld) async throws {
        stage.log("links break, stall and lie")
        links.faults.begin(LinkFaults.Odds(trouble: 0.03, lie: 0.03))
        defer { links.faults.calm() }
        links.draw { sources.edit(set.paths, &$0) }
        try await backUp(set) { _ in }
    }

    private func loseBroker(restoring set: BackupSet, on machine: LinkMachine, _ links: LinkWorld) async throws {
        let id = ledger.healthy[set.name]?.values.min()
        guard let snapshot = try await owner.snapshots().first(where: { $0.id == id }),
            let chunks = try? await Story.chunks(of: snapshot, owner.service.context)
        else { return }
        stage.log("the broker goes away")
        tally.fault(LinkFault.brokerAway.rawValue)
        stage.fabric.setReachable(false)
        let restarts = links.draw { $0.chance(0.4) }
        if restarts { try await restart(on: owner.disk) }
        try await stage.clock.sleep(for: .seconds(30))
        if !machine.linked.isEmpty {
            if restarts { links.reach(.restartedWithoutBroker) }
            try await auditWithoutBroker(links)
            // By then the links that the audit found dead are gone.
            try await stage.clock.sleep(for: .seconds(30))
            try await checkRestore(of: snapshot.id, in: chunks, from: machine.linked, links)
        }
        stage.log("the broker is back")
        stage.fabric.setReachable(true)
        // Holders back off while they have no connection.
        try await stage.clock.sleep(for: .seconds(30))
    }

    private func auditWithoutBroker(_ links: LinkWorld) async throws {
        let catalog = owner.disk.catalog
        let before = try await catalog.silences()
        links.oracle.beginOutage(for: owner.disk.node)
        defer { links.oracle.endOutage() }
        // It fails if all of its links turn out to be dead.
        let result = try? await owner.service.audit(.all(on: nil), observer: { _ in })
        let after = try await catalog.silences()
        // A node that was removed is declared lost by any audit.
        let silent = after.filter { $0.value != before[$0.key] }.keys.filter { !links.oracle.isRemoved($0) }
        links.oracle.blames(Array(silent), for: "silence")
        guard let result else { return }
        links.oracle.blames(result.lost.map(\.node), for: "a lost replica")
        links.reach(.auditedWithoutBroker)
        if !result.unasked.isEmpty { links.reach(.holderUnasked) }
    }

    private func checkRestore(
        of snapshot: SnapshotID, in chunks: [ChunkID], from linked: Set<NodeID>, _ links: LinkWorld
    ) async throws {
        let present = linked.intersection(holders.filter { !$0.isOff }.map(\.member.node))
        let catalog = owner.disk.catalog
        guard try await LinkOracle.finds(chunks, on: present, in: catalog, isTrue: { _ in true }) else { return }
        guard let problem = await owner.difference(of: snapshot, from: ledger.contents[snapshot] ?? [:]) else {
            return links.reach(.restoredWithoutBroker)
        }
        throw Violation(
            invariant: Invariant.restoreLinked.rawValue,
            text: "linked holders have all of \(snapshot.short), but without the broker: \(problem)")
    }
}
