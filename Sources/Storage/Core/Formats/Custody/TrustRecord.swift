import QuloudCrypto

/// What the custody log says of the nodes that hold the key to a vault together: all that it takes to make their deed again.
package struct TrustRecord: Hashable, Sendable {
    package let vault: String
    /// What the owner is called to others.
    package let owner: String
    /// Whose secret they open: drawn anew for each record.
    package let epoch: EpochID
    /// The vault's own newest epoch then.
    package let vaultEpoch: EpochID
    /// 0: nobody holds the key any more.
    package let needed: Int
    package let trustees: [NodeID]

    package init(
        vault: String, owner: String, epoch: EpochID, vaultEpoch: EpochID, needed: Int, trustees: [NodeID]
    ) {
        self.vault = vault
        self.owner = owner.plain(sizeMax: Entitlement.nameMax)
        (self.epoch, self.vaultEpoch, self.needed, self.trustees) = (epoch, vaultEpoch, needed, trustees)
    }
}

/// What an owner's log says of a vault that others hold the key to.
package struct TrustState: Sendable, Equatable {
    package let record: TrustRecord
    package let entitlements: [Entitlement]

    package init(record: TrustRecord, entitlements: [Entitlement]) {
        (self.record, self.entitlements) = (record, entitlements)
    }
}
