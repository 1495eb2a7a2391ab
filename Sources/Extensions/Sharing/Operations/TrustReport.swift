import QuloudCore
import QuloudOwner
import QuloudServices

/// Who holds the key to a vault, and who may have it.
package struct TrustReport: Codable, Sendable, Equatable {
    package struct Trustee: Codable, Sendable, Equatable {
        package var node: String
        package var name: String?
        /// It has the newest deed. What was ended may still be given by those that have not.
        package var isInformed: Bool
        /// Why it does not take the deed; nil when it does, or did not answer.
        package var refusal: String?
    }
    package var vault: String
    /// 0: nobody.
    package var needed: Int
    package var trustees: [Trustee]
    package var readers: [EntitlementReport]
    /// Former trustees that did not say yet that they have forgotten their parts: names or ids.
    package var former: [String]
    /// Of the card of somebody new, to compare.
    package var cardWords: [String]?
    /// After a veto: how many trustees had already given their parts.
    package var partsGiven: Int?
    /// After a veto: set if those parts were enough to open the vault.
    package var disclosure: KeyDisclosure?

    init(_ vault: String, _ round: TrustRound, _ node: NodeServices) {
        self.vault = vault
        needed = round.record?.needed ?? 0
        let (informed, answers) = (round.informed, round.answers)
        trustees = (round.record?.trustees ?? []).map { one in
            Trustee(
                node: one.description, name: node.friends.name(of: one), isInformed: informed.contains(one),
                refusal: answers.first { $0.node == one }?.outcome.refusal)
        }
        readers = round.entitlements.map { EntitlementReport($0, to: vault) }
        former = round.untold.sorted().map { node.friends.name(of: $0) ?? $0.description }
    }

    /// What was ended holds once so few are left that were not told that they cannot give the key.
    package var isSettled: Bool {
        former.isEmpty && trustees.count { !$0.isInformed } + (partsGiven ?? 0) < max(needed, 1)
    }
}
