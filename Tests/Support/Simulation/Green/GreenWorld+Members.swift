import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudServices
import QuloudTestKit

/// Episodes in which holders come and go.
extension GreenWorld {
    var isAnyHolderAbsent: Bool { !lostHolders.isEmpty || holders.contains(where: \.isOff) }

    func addHolder(isOnSite: Bool = false) throws {
        holdersMade += 1
        holders.append(try GreenHolder(holdersMade, isOnSite: isOnSite, on: stage))
    }

    /// Gives the host a member list with the holders as they are now.
    func publishRoster() throws {
        let hosting = holders.first { $0.member.node == host }
        hub = try Self.hub(
            host: host ?? owner.disk.node, named: hosting?.name ?? "owner",
            of: holders.filter { $0.member.node != host }, on: stage)
        owner.join(hub, asHost: plan.isHost)
    }

    /// As with the real broker, a removed member loses its connection at once, and the others get the new roster.
    static func hub(host: NodeID, named name: String, of holders: [GreenHolder], on stage: GreenStage) throws
        -> HubService
    {
        let signing = try Ed25519.KeyPair(seed: SecretBytes(copying: World.nodeSecret(0)))
        let fabricHost = FabricHost(
            node: host, name: name, signing: signing, address: "host:4222", channel: JoinChannel(authority: host.value))
        let book = HostRecord(MemberList(holders.map(\.member), number: 1))
        return HubService(fabricHost, book: book, friends: stage.friends, time: stage.clock) { _ in
        } admit: { members, _ in
            for holder in holders where !members.contains(holder.member) {
                holder.connection.setCut(true)
                stage.links?.remove(holder.member.node)
            }
        }
    }

    func switchHolder() {
        guard let holder = holders.first(where: \.isOff) ?? someMember() else { return }
        setOff(holder, !holder.isOff)
    }

    func setOff(_ holder: GreenHolder, _ isOff: Bool) {
        stage.log("  \(holder.name) is switched \(isOff ? "off" : "on")")
        for index in holders.indices where holders[index].name == holder.name { holders[index].isOff = isOff }
        holder.setOffline(isOff)
        if isOff { hasUnseenAbsence = true }
    }

    /// A disk dies, often the host's, and a new node takes its place. Nobody tells the owner.
    func loseHolder() async throws {
        let hosting = draw { $0.chance(0.7) } ? holders.first { $0.member.node == host } : nil
        guard let holder = hosting ?? draw({ $0.one(of: holders) }) else { return }
        stage.log("  \(holder.name) is lost")
        reach(holder.member.node == host ? .hostLost : .holderLost)
        lostHolders.insert(holder.member.node)
        (hasUnseenAbsence, mayHaveLostData) = (true, true)
        try await replace(holder)
        guard draw({ $0.chance(0.7) }) else { return }
        try await editAndBackUp(someSet())
        try await examine()
    }

    func removeMember() async throws {
        guard let holder = someMember() else { return }
        stage.log("  \(holder.name) is to be removed")
        let isDuringBackup = draw { $0.chance(0.5) }
        let (hub, isHost, clock) = (hub, plan.isHost, stage.clock)
        let delay = isDuringBackup ? draw { $0.milliseconds(0...600) } : .zero
        let remove: @Sendable (GreenMachine) async -> Void = { machine in
            try? await clock.sleep(for: delay)
            if isHost {
                _ = try? await machine.perform(RemoveFriendRequest(holder.name))
            } else if let member = try? await hub.remove(holder.name) {
                // What a member's daemon does when the new roster arrives.
                _ = try? await machine.service.giveUp([member.node])
            }
        }
        if isDuringBackup {
            let set = someSet()
            draw { sources.edit(set.paths, &$0) }
            try await backUp(set, beside: remove)
        } else {
            await remove(owner)
        }
        guard await !hub.members.contains(holder.member) else { return }
        reach(isDuringBackup ? .removedDuringBackup : .removed)
        // Only the host can refuse a removal that would strand its data.
        if !isHost { mayHaveLostData = true }
        try await replace(holder)
        if draw({ $0.chance(0.5) }) { _ = try? await owner.perform(HealRequest()) }
    }

    /// The holder retires only when it may without `--force`. Otherwise it stays.
    func drainMember() async throws {
        guard let holder = someMember(), !holder.isOff else { return }
        stage.log("  \(holder.name) drains")
        try addHolder()
        try publishRoster()
        _ = try await holder.services.perform(DrainRequest(within: .seconds(7 * 86_400))) { _ in }
        try await runSchedule()
        stage.scheduler.pass(plan.trash + .seconds(1))
        guard (try? await holder.services.perform(RetireRequest(), emit: { _ in })) != nil else {
            stage.log("  \(holder.name) stays")
            _ = try await holder.services.perform(DrainRequest(within: nil)) { _ in }
            return
        }
        reach(.drained)
        hasUnseenAbsence = true
        drop(holder)
        try publishRoster()
    }

    func replace(_ holder: GreenHolder) async throws {
        drop(holder)
        try addHolder(isOnSite: holder.isOnSite)
        if holder.member.node == host { host = holders.last?.member.node }
        try publishRoster()
        try await stage.clock.sleep(for: .seconds(5))
    }

    private func drop(_ holder: GreenHolder) {
        holder.end()
        holders.removeAll { $0.name == holder.name }
    }

    /// Not the host: without it there is no broker.
    private func someMember() -> GreenHolder? { draw { $0.one(of: holders.filter { $0.member.node != host }) } }
}
