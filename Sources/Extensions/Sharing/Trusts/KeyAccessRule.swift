import QuloudCore
import QuloudOwner
import QuloudServices

/// Decides from observed facts whether the people entitled to a vault could obtain its key.
enum KeyAccessRule {
    struct Facts {
        var state: TrustState
        /// Hash of the deed that the trustees should hold. It changes with the readers, the key and the owner's root.
        var deed: String
        var confirmation: TrusteeConfirmation?
        var silences: [NodeID: Silence]
        /// The vault has newer keys than the deed leads to.
        var isOutdated: Bool
        /// The online holders of the list of snapshots that the deed's key opens; `nil` until one is published.
        var listHolders: Set<NodeID>?
        /// Trustees that a forecast assumes to be gone.
        var lost: Set<NodeID> = []
        /// Sets and folders that the list has no room for.
        var omitted = 0
        /// Sets that were narrowed to own stores after the vault got its trustees.
        var inStores: [String] = []
    }

    static func access(_ facts: Facts, now: Timestamp) -> [KeyAccess] {
        let record = facts.state.record
        let available = available(facts)
        let problem = problem(facts, available: available)
        return facts.state.entitlements.filter { $0.until.map { $0 > now } ?? true }.map {
            KeyAccess(
                vault: record.vault, person: $0.name, needed: record.needed, available: available, problem: problem)
        }
    }

    private static func available(_ facts: Facts) -> Int {
        guard let confirmation = facts.confirmation, confirmation.deed == facts.deed else { return 0 }
        return facts.state.record.trustees.count { node in
            if facts.lost.contains(node) { return false }
            let missedAt = facts.silences[node].flatMap { $0.owesProof ? nil : $0.missedAt }
            return confirmation.trustees.contains(node) && (missedAt.map { $0 < confirmation.at } ?? true)
        }
    }

    private static func problem(_ facts: Facts, available: Int) -> String? {
        if facts.isOutdated { return "the trustees have not received the vault's new key yet" }
        guard facts.confirmation?.deed == facts.deed else { return "no trustee has confirmed the current key yet" }
        let record = facts.state.record
        guard available >= record.needed else {
            return "trustees online with their part of the key: \(available) of \(record.trustees.count), "
                + "\(record.needed) needed"
        }
        guard facts.omitted == 0 else {
            return
                "readers cannot see \(Wording.number(facts.omitted)) of the vault's folders and objects, because its list is full"
        }
        guard facts.inStores.isEmpty else {
            return
                "readers cannot fetch the files of \(Wording.enumeration(facts.inStores)), which do not go to the members"
        }
        guard let holders = facts.listHolders else { return "the vault's snapshot list has not been published yet" }
        guard !holders.isEmpty else { return "no holder of the vault's snapshot list is online" }
        guard holders.isDisjoint(with: facts.confirmation?.pointerKeepers ?? []) else { return nil }
        return "no online holder has confirmed that readers can find the vault's snapshot list"
    }
}

extension TrustService {
    /// One entry for each person with a current or future right to a vault. Uses no network.
    package func keyAccess(without lost: Set<NodeID> = []) async throws -> [KeyAccess] {
        // A read-only machine never talks to trustees, so it has nothing to judge by.
        guard !context.settings.readsOnly else { return [] }
        let deeds = GiveDeeds(context)
        var access: [KeyAccess] = []
        for vault in try await context.catalog.trustedVaults().sorted() {
            guard let state = try await context.catalog.trust(of: vault) else { continue }
            var facts = KeyAccessRule.Facts(
                state: state, deed: try await deeds.hash(of: state), confirmation: trusts.confirmation(of: vault),
                silences: try await context.catalog.silences(), isOutdated: try await deeds.isOutdated(state.record),
                listHolders: try await ListVault(context).holders(state.record)?.subtracting(lost))
            (facts.lost, facts.omitted) = (lost, trusts.omitted(of: vault))
            facts.inStores = try await setsInStores(of: vault).map(\.name)
            access += KeyAccessRule.access(facts, now: context.time.now)
        }
        return access
    }
}
