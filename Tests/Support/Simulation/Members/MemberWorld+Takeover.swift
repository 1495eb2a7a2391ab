import QuloudCore
import QuloudMembership
import QuloudTestKit

extension MemberWorld {
    func takeOver() async throws {
        let successor = stage.draw { $0.one(of: Array(members.dropLast())) } ?? members[0]
        let missed = stage.draw { $0.chance(0.4) } ? try await removeMember(unseenBy: successor) : nil
        let former = host
        stage.log("\(former.name) is lost, and \(successor.name) takes over")
        await former.stop()
        if successor.process.value == nil { try await successor.start() }

        try await withPowerCut(at: successor) {
            let succession = try Succession(successor.ports, successor.context())
            try await succession.requireSilentHost()
            _ = try succession.prepareTakeover()
        }
        try await successor.reload { settings in
            settings.isHost = true
            settings.broker = successor.address
        }
        host = successor
        members.removeAll { $0 === successor }

        if let missed { try await expectRefusal(because: missed) }
        for machine in members {
            try await withPowerCut(at: machine) { try await follow(as: machine) }
            try await machine.reload { _ in }
        }
        try await expectAgreement()

        try await former.start()
        try await expect(.membersAgree, "the former host learns that it was replaced") {
            await former.hosting.value?.status(isFresh: false).isReplaced == true
        }
    }

    private func removeMember(unseenBy machine: MemberMachine) async throws -> MemberMachine {
        await machine.stop()
        let removed = try await removeMember()
        try await expectAgreement()
        return removed
    }

    /// The successor still lists a member that the others know to be removed.
    private func expectRefusal(because removed: MemberMachine) async throws {
        brokers.loss.set(0)
        try await stage.clock.sleep(for: .seconds(5))
        let outcome: Void? = try? await follow(as: members[0])
        try await expect(.membersAgree, "nobody follows a host that would let \(removed.name) in again", within: .zero)
        {
            outcome == nil
        }
        try await remove(removed)
    }

    private func follow(as machine: MemberMachine) async throws {
        stage.log("\(machine.name) follows")
        _ = try await Succession(machine.ports, machine.context()).follow(
            host.name, at: [host.address], isForced: false
        ) {
            address in machine.settings.update { $0.broker = address }
        }
    }

    /// The first attempt may end after any of its writes.
    private func withPowerCut(at machine: MemberMachine, _ command: () async throws -> Void) async throws {
        machine.store.fail(after: stage.draw { $0.chance(0.5) ? $0.index(6) : nil })
        let outcome: Void? = try? await command()
        machine.store.fail(after: nil)
        guard outcome == nil else { return }
        await machine.stop()
        try await machine.start()
        try await insisting(command)
    }
}
