import QuloudCore
import QuloudCrypto
import QuloudRuntime
import Synchronization

/// A successor's side of a takeover. It shows its notice on links and to guests until all members have followed, and
/// sends it to the former host in case that one returns.
package final class Takeover: Sendable {
    private let record: Mutex<TakeoverRecord>
    private let formerKey: Bytes32
    private let context: MembershipContext
    /// The former host may have come back, and removed this node.
    private let refusal: RefusalMemory<FabricError>

    static let repeatEvery: Duration = .seconds(30)
    static let formerHostPatience: Duration = .seconds(90 * 86_400)

    /// nil unless this node has taken over.
    package init?(_ context: MembershipContext) throws {
        guard let saved = try context.state.takeover.read(), let key = Bytes32(hex: saved.formerKey) else { return nil }
        record = Mutex(saved)
        formerKey = key
        self.context = context
        refusal = RefusalMemory(context.time)
    }

    /// Runs until cancelled.
    /// - Parameter post: shows the notice on links to members, or ends that for nil.
    package func run(at host: BrokerHost, _ visitor: any BrokerVisitor, post: ([UInt8]?) async -> Void) async {
        host.takeover.set(self)
        await host.reload()
        repeat {
            let members = await host.service.members
            let notice = await notice(of: host.service)
            await post(awaited(among: members).isEmpty ? nil : notice)
            await tellFormerHost(notice, unlessAmong: members, visitor)
        } while await context.pause(Self.repeatEvery)
        host.takeover.set(nil)
    }

    func awaited(among members: [Member]) -> [Member] {
        let awaited = Set(record.withLock(\.awaited))
        return members.filter { awaited.contains($0.node.description) }
    }

    /// The member has shown a roster of the new network.
    func arrived(_ member: NodeID, at hub: HubService) async throws {
        let isNew = try record.withLock { record in
            guard record.awaited.contains(member.description) else { return false }
            record.awaited.removeAll { $0 == member.description }
            try context.state.takeover.write(record)
            return true
        }
        // Closes the broker to guests.
        if isNew, awaited(among: await hub.members).isEmpty { try await hub.reload() }
    }

    /// nil for a guest's message about anything else.
    func answer(_ message: [UInt8], at hub: HubService) async -> [UInt8]? {
        message == TakeoverNotice.request(for: formerKey) ? await notice(of: hub) : nil
    }

    /// It is repeated, because the former host keeps it only in memory.
    private func tellFormerHost(_ notice: [UInt8], unlessAmong members: [Member], _ visitor: any BrokerVisitor) async {
        guard let former = record.withLock(\.formerHost), context.time.now.milliseconds < former.toldUntil,
            !members.contains(where: { $0.node.description == former.node }), refusal.standing() == nil
        else { return }
        var denial: FabricError?
        defer { refusal.note(denial) }
        for address in former.addresses where !Task.isCancelled {
            do {
                _ = try await withoutAwaitingCancellation {
                    try await visitor.ask(notice, at: address, trusting: Array(former.authority.utf8), logsIn: true)
                }
                denial = nil
                return
            } catch let error as FabricError where error.kind == .denied { denial = error } catch { continue }
        }
    }

    private func notice(of hub: HubService) async -> [UInt8] {
        TakeoverNotice(
            formerKey: formerKey, formerNumber: record.withLock(\.formerNumber), fabricKey: hub.host.signing.publicKey,
            authority: hub.host.channel.authority, addresses: await hub.addresses
        ).signed(by: context.keys.identity)
    }
}
