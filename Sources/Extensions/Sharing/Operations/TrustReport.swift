import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices

/// Who holds the key to a vault, and who may have it.
package struct TrustReport: Codable, Sendable, Equatable {
    package struct Trustee: Codable, Sendable, Equatable {
        package var node: String
        package var name: String?
        /// The trustee has the newest key-release policy. One that does not may still honour access that has ended.
        package var isInformed: Bool
        /// Why the trustee rejected the policy; nil if it accepted it or did not answer.
        package var refusal: String?
    }
    package var vault: String
    /// How many trustees are needed to disclose the key; 0 if the vault has none.
    package var needed: Int
    package var trustees: [Trustee]
    package var readers: [EntitlementReport]
    /// Names or ids of former trustees that have not confirmed deleting their parts of the key.
    package var former: [String]
    /// The verification words of a new reader's contact card.
    package var cardWords: [String]?
    /// After a veto: how many trustees had already disclosed their parts.
    package var partsGiven: Int?
    /// After a veto: present if those parts were enough to open the vault.
    package var disclosure: KeyDisclosure?

    package init(_ vault: String, _ round: TrustRound, _ node: NodeServices) {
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
