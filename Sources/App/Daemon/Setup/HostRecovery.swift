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

    let hub: BrokerHost
    let owner: OwnerService

    /// - Throws: `FabricKeyFound`, and whatever `recovery` throws.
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
                let report = try await recovery()
                // A removed member still has a roster that lists it, and so may others.
                try await hub.service.exclude(try await owner.context.catalog.expelledMembers(orProposed: true))
                return report
            }
            guard let report = try await group.next() ?? nil else { throw CancellationError() }
            return report
        }
    }
}
