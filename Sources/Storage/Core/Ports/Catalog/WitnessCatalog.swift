import QuloudCrypto

/// What a witness said last of this owner's log.
package struct WitnessWord: Sendable, Equatable {
    package let witness: NodeID
    /// What it cosigns with: another one after it lost what it had seen.
    package let key: Bytes32
    /// The longest state that it saw, with its cosignature: a `SignedNote`.
    package let note: [UInt8]
    /// When it signed, by its clock.
    package let at: Timestamp

    package init(witness: NodeID, key: Bytes32, note: [UInt8], at: Timestamp) {
        (self.witness, self.key, self.note, self.at) = (witness, key, note, at)
    }
}

/// Two checkpoints that this owner's key signed, and that are not of one log.
package struct ForkEvidence: Sendable, Equatable {
    /// Who showed the other one.
    package let witness: NodeID
    /// The newest of this catalog's log when the other one was met.
    package let own: [UInt8]
    package let other: [UInt8]
    package let foundAt: Timestamp
    /// Since when the log is known to continue the other one, or belongs to another key; `nil` while it does not.
    package var settledAt: Timestamp?

    package init(witness: NodeID, own: [UInt8], other: [UInt8], foundAt: Timestamp, settledAt: Timestamp? = nil) {
        (self.witness, self.own, self.other) = (witness, own, other)
        (self.foundAt, self.settledAt) = (foundAt, settledAt)
    }
}

/// What an owner keeps of what witnesses say.
package protocol WitnessCatalog: Sendable {
    /// Takes the place of what the same witness said before.
    func keep(_ word: WitnessWord) async throws(CatalogError)
    /// In order of the witnesses' ids.
    func witnessWords() async throws(CatalogError) -> [WitnessWord]
    /// Kept for good. False, and nothing changed, if the other checkpoint is known already, or `Limits.evidenceMax` are.
    func keep(_ evidence: ForkEvidence) async throws(CatalogError) -> Bool
    /// Notes that the log continues this checkpoint by now.
    func settle(_ other: [UInt8], at moment: Timestamp) async throws(CatalogError)
    /// In the order in which it was found.
    func forkEvidence() async throws(CatalogError) -> [ForkEvidence]
}
