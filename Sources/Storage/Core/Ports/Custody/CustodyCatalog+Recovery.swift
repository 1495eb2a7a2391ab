import QuloudCrypto

/// What a recovery reads from the custody log to set a machine up as its predecessor was.
extension CustodyCatalog {
    /// nil when the log has none.
    /// - Parameter proposed: also counts settings that wait for the next catalog head.
    package func savedSettings(orProposed proposed: Bool = false) async throws -> [UInt8]? {
        let waiting = proposed ? try await proposals(limit: .max).map(\.entry) : []
        return SettingsPart.newest(in: try await entries(.settingsSaved, about: SettingsPart.subject) + waiting)
    }

    /// Nodes that were removed from this node's fabric and not admitted again, and when.
    /// - Parameter proposed: also counts what waits for the next catalog head.
    package func expelledMembers(orProposed proposed: Bool = false) async throws -> [NodeID: Timestamp] {
        let waiting = proposed ? try await proposals(limit: .max).map(\.entry) : []
        let all = try await entries(of: [.memberAdmitted, .memberExpelled]) + waiting
        return all.reduce(into: [:]) { expelled, entry in
            if case .memberExpelled(let member) = entry.fact { expelled[member.node] = entry.at }
            if case .memberAdmitted(let member) = entry.fact { expelled[member.node] = nil }
        }
    }

    /// The seats and node ids that were expelled from this node's open network. Proposals count.
    /// - Parameter pardoned: those whose expulsion was undone, instead.
    package func expelledStrangers(pardoned: Bool = false) async throws -> Set<Bytes32> {
        let records = try await extensionRecords(ExtensionRecord.expelled)
        return Set(
            records.filter { ($1.content == ExtensionRecord.pardon) == pardoned }.keys.compactMap { Bytes32(hex: $0) })
    }

    /// The bytes that members with a quota of their own may store on this node.
    package func grantedBytes() async throws -> [NodeID: UInt64] {
        try await entries(of: [.grantChanged]).reduce(into: [:]) { grants, entry in
            if case .grantChanged(let node, _, let bytes) = entry.fact { grants[node] = bytes }
        }
    }

    /// In the order of the log.
    private func entries(of kinds: [CustodyKind]) async throws -> [CustodyEntry] {
        var found: [CustodyLeaf] = []
        for kind in kinds {
            for subject in try await subjects(of: kind) {
                found += try await leaves(of: kind, about: subject, from: 0, limit: .max)
            }
        }
        return try found.sorted { $0.index < $1.index }.map { try $0.entry() }
    }
}
