import QuloudCore
import QuloudCrypto
import QuloudHolder

extension Trustee {
    /// Lets `work` decide on the deed of a vault while nothing else changes it. nil if there is none.
    /// - Parameter locks: the holder's, which `ActAsTrustee` takes too.
    package func deciding<Value: Sendable>(
        on vault: String, of owner: Bytes32, under locks: HoldingLocks, _ work: (HeldDeed) async throws -> Value
    ) async throws -> Value? {
        let name = HeldDeed.name(vault, of: owner)
        return try await locks.changing([HoldingKey(name)]) {
            guard let held = try await all()[name] else { return nil }
            return try await work(held)
        }
    }

    /// Starts the delay of a person's entitlement, unless it runs or there is none.
    package func request(
        _ vault: String, of owner: Bytes32, by person: Bytes32, at now: Timestamp, under locks: HoldingLocks
    ) async throws {
        _ = try await deciding(on: vault, of: owner, under: locks) { held in
            guard let entitlement = held.deed.entitlements.first(where: { $0.key == person }),
                held.state(of: entitlement, at: now) == .unasked
            else { return }
            var asked = held
            asked.cases.change(entitlement.id) { $0.askedAt = now }
            try await keep(asked, as: held.name)
        }
    }
}

extension HeldDeed {
    package func state(of entitlement: Entitlement, at now: Timestamp) -> KeyState { entitlement.state(cases, at: now) }
}
