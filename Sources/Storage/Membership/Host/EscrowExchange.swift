import QuloudCore
import QuloudCrypto

/// The broker host's side of `FabricKeyEscrow`: hands it to members, notes who has it, and opens what is brought back.
struct EscrowExchange: Sendable {
    private let secret: SecretBytes
    private let keys: OwnerKeys
    /// nil while the words lead to the secret by themselves.
    private let escrow: [UInt8]?

    init(of secret: SecretBytes, keys: OwnerKeys) throws {
        (self.secret, self.keys) = (secret, keys)
        escrow =
            FabricKeyEscrow.isNeeded(for: secret, under: keys) ? try FabricKeyEscrow.seal(secret, under: keys) : nil
    }

    /// The escrow that a member should keep instead of the one it showed; nil when that one is good.
    func exchange(_ shown: [UInt8]?, with member: NodeID, at hub: HubService) async throws -> [UInt8]? {
        guard let escrow else { return nil }
        let isGood = shown.flatMap { FabricKeyEscrow.open($0, with: keys) }?.constantTimeEquals(secret) ?? false
        try await hub.note(member, keepsEscrow: isGood, for: keys.headKey)
        return isGood ? nil : escrow
    }

    /// The secret in an escrow, if these words open it and the broker runs with another one.
    func otherSecret(in offered: [UInt8]) -> SecretBytes? {
        FabricKeyEscrow.open(offered, with: keys).flatMap { $0.constantTimeEquals(secret) ? nil : $0 }
    }

    func keepers(at hub: HubService) async -> Set<NodeID> { await hub.escrowKeepers(for: keys.headKey) }
}
