import QuloudCore
import QuloudRuntime

/// Keeps the broker's addresses in the roster up to date.
///
/// Members of earlier versions reload whenever an address appears. An address that vanishes therefore stays listed for
/// a while, even across a restart: the router usually maps the same one again a moment later.
package struct AdvertisedAddresses: Sendable {
    let current: @Sendable () -> [String]
    let warning: @Sendable (String) -> String?
    private let changes: @Sendable () -> AsyncStream<Void>

    private static let forgetEvery: Duration = .seconds(3600)

    /// - Parameters:
    ///   - current: never empty; the address for invitations comes first.
    ///   - warning: explains why members outside this network may not reach an address.
    package init(
        current: @escaping @Sendable () -> [String], changes: @escaping @Sendable () -> AsyncStream<Void>,
        warning: @escaping @Sendable (String) -> String?
    ) {
        self.current = current
        self.changes = changes
        self.warning = warning
    }

    /// Runs until cancelled.
    func follow(in hub: HubService, _ context: MembershipContext) async {
        let (updates, update) = AsyncStream.makeStream(of: Bool.self, bufferingPolicy: .bufferingNewest(1))
        let changes = changes()
        update.yield(true)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { for await _ in changes { update.yield(true) } }
            group.addTask { while await context.pause(Self.forgetEvery) { update.yield(false) } }
            for await keepsFormer in updates { await publish(in: hub, keepsFormer: keepsFormer, context) }
        }
    }

    func publish(in hub: HubService, keepsFormer: Bool, _ context: MembershipContext) async {
        let file = context.state.brokerAddresses
        let saved = file.readOrDiscard() ?? []
        let listed = await hub.advertise(current(), former: keepsFormer ? saved : [])
        guard listed != saved else { return }
        do { try file.write(listed) } catch {
            context.logger.tell(.rosterFailed, "cannot save the broker's addresses", because: error)
        }
    }
}
