import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudServices

/// The part of a recovery that only a broker host has: it lets its members back in while the catalog is rebuilt.
struct HostRecovery: Sendable {
    /// A member brought the secret of the fabric, and it is not the one that the broker was started with.
    struct FabricKeyFound: Error {
        let secret: SecretBytes
    }

    /// No member has reconnected, so there is nothing to add to what the stores gave.
    struct NobodyReturned: Error {}

    let hub: BrokerHost
    let owner: OwnerService
    /// How long the operator wants to wait for the members.
    let wait: Duration
    /// The stores have been read already.
    let isForMembersOnly: Bool
    let emit: Emit

    /// Members that run redial within seconds. The running node lets in those that come later.
    private static let reconnectTime: Duration = .seconds(30)

    /// - Throws: `FabricKeyFound`, `NobodyReturned`, and whatever `recovery` throws.
    func run(_ recovery: @escaping @Sendable () async throws -> RecoverReport) async throws -> RecoverReport {
        let found = Promise<SecretBytes>()
        return try await withThrowingTaskGroup(of: RecoverReport?.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                await hub.run { found.fulfil(.success($0)) }
                return nil
            }
            group.addTask { throw FabricKeyFound(secret: try await found.value()) }
            group.addTask {
                try await awaitMembers()
                let report = try await recovery()
                // A removed member still has a roster that lists it, and so may others.
                try await hub.service.exclude(try await owner.context.catalog.expelledMembers(orProposed: true))
                return report
            }
            guard let report = try await group.next() ?? nil else { throw CancellationError() }
            return report
        }
    }

    /// With a store at hand, the recovery would be over before any member had noticed that the broker is back.
    private func awaitMembers() async throws {
        let time = owner.context.time
        let list = await hub.service.list
        guard !owner.context.stores.all.isEmpty, list.isGathering(at: time.now) || !list.members.isEmpty else {
            return
        }
        let span = max(wait, Self.reconnectTime)
        let text = "waiting up to \(span.components.seconds) seconds for the members to reconnect"
        emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        let end = time.uptime + span
        while time.uptime < end, try await !areMembersBack { try await time.sleep(for: .milliseconds(500)) }
        if isForMembersOnly, await hub.service.members.isEmpty { throw NobodyReturned() }
    }

    /// The first member that returns brings the list of all.
    private var areMembersBack: Bool {
        get async throws {
            let members = await hub.service.members
            let holders = Set(members.filter { $0.roles.contains(.hold) }.map(\.node))
            guard !members.isEmpty else { return false }
            return holders.isSubset(of: try await Discovery(owner.context).holders(expecting: holders).map(\.node))
        }
    }
}
