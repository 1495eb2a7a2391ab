import QuloudCore
import QuloudCrypto

/// Decides what follows when readers ask to transfer their access.
enum TransferRule {
    struct Transfer: Equatable {
        let facts: [CustodyFact]
        let successor: String
        let text: String
    }

    static func transfers(in round: TrustRound, _ trust: VaultTrust) -> [Transfer] {
        var (entitlements, transfers) = (round.entitlements, [Transfer]())
        for one in round.answers.flatMap(\.cases) {
            guard let index = entitlements.firstIndex(where: { $0.id == one.entitlement }),
                let successor = one.successor(of: entitlements[index], in: trust)
            else { continue }
            if let transfer = transfer(at: index, to: successor, of: trust.vault, &entitlements) {
                transfers.append(transfer)
            }
        }
        return transfers
    }

    /// A deed names nobody twice. A successor who may have the key already keeps those terms, and the giver's end.
    static func transfer(
        at index: Int, to successor: ContactCard, of vault: String, _ entitlements: inout [Entitlement]
    ) -> Transfer? {
        let given = entitlements[index]
        guard successor.signingKey != given.key else { return nil }
        let text = "\(given.name) transferred the access to vault \(vault) to \(successor.name)"
        let earlier = entitlements.first { $0.key == successor.signingKey }
        if earlier?.isJobsOnly == false {
            entitlements.remove(at: index)
            return Transfer(
                facts: [.entitlementEnded(given.id)], successor: successor.name, text: text + ", who already had access"
            )
        }
        var next = given
        (next.name, next.key) = (successor.name, successor.signingKey)
        next.changes &+= 1
        entitlements[index] = next
        entitlements.removeAll { $0.id == earlier?.id }
        let ended = earlier.map { [CustodyFact.entitlementEnded($0.id)] } ?? []
        return Transfer(facts: ended + [.entitled(vault: vault, next)], successor: successor.name, text: text)
    }
}
