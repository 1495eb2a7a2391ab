import QuloudCrypto

extension CustodyCatalog {
    /// Vaults to which others hold the key, or did.
    package func trustedVaults() async throws(CatalogError) -> Set<String> {
        Set(
            try await subjects(of: .trustMade)
                + proposals(limit: .max).map(\.entry).compactMap { entry in
                    entry.kind == .trustMade ? entry.subject : nil
                })
    }

    /// As the log has it, or will; `nil` where nobody holds the key any more.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func trust(of vault: String) async throws -> TrustState? {
        let waiting = try await proposals(limit: .max).map(\.entry.fact)
        var record: TrustRecord?
        if case .trustMade(let made)? = try await lastLeaf(of: .trustMade, about: vault)?.entry().fact { record = made }
        for case .trustMade(let made) in waiting where made.vault == vault { record = made }
        guard let record, record.needed > 0 else { return nil }
        let all = try await entitlements().filter { $0.vault == vault }.map(\.entitlement)
        return TrustState(record: record, entitlements: all.sorted { ($0.from, $0.id) < ($1.from, $1.id) })
    }

    /// Every choice of trustees for a vault, oldest first, including those that are only proposed.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func trustRecords(of vault: String) async throws -> [(record: TrustRecord, at: Timestamp)] {
        let all = try await entries(.trustMade, about: vault) + proposals(limit: .max).map(\.entry)
        return all.compactMap { entry in
            guard case .trustMade(let record) = entry.fact, record.vault == vault else { return nil }
            return (record, entry.at)
        }
    }

    /// All that were not ended.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func entitlements() async throws -> [(vault: String, entitlement: Entitlement)] {
        var found: [EntitlementID: (vault: String, entitlement: Entitlement)] = [:]
        for id in try await subjects(of: .entitled) where try await lastLeaf(of: .entitlementEnded, about: id) == nil {
            if case .entitled(let vault, let one)? = try await lastLeaf(of: .entitled, about: id)?.entry().fact {
                found[one.id] = (vault, one)
            }
        }
        // What was ended stays so, whatever comes behind.
        var ended = Set(try await subjects(of: .entitlementEnded))
        for entry in try await proposals(limit: .max).map(\.entry) {
            switch entry.fact {
            case .entitled(let vault, let one) where !ended.contains(one.id.hex): found[one.id] = (vault, one)
            case .entitlementEnded(let id):
                ended.insert(id.hex)
                found[id] = nil
            default: break
            }
        }
        return found.values.sorted { $0.entitlement.id < $1.entitlement.id }
    }
}

extension CustodyCatalog {
    /// The newest list of each vault to which others hold the key.
    package func vaultLists() async throws -> [ChunkRef] {
        var lists: [ChunkRef] = []
        for vault in try await trustedVaults() where try await trust(of: vault) != nil {
            if let leaf = try await lastLeaf(of: .vaultListed, about: vault) { lists += try leaf.entry().chunks }
        }
        return lists
    }
}
