import QuloudCrypto

/// What a recovery reads from the custody log about the lost machine's network.
extension CustodyCatalog {
    /// The newest record, also of a machine that has left its network. Proposals count.
    package func recordedNetworkRole() async throws -> NetworkRole? {
        try await extensionRecords(ExtensionRecord.network)[""].flatMap { NetworkRole($0.content) }
    }

    /// nil if the log knows of no network.
    package func networkRole() async throws -> NetworkRole? {
        if let recorded = try await recordedNetworkRole() { return recorded.kind == .alone ? nil : recorded }
        // Releases up to 0.4 record no role, but only a host records members.
        return try await toldMembers().isEmpty ? nil : NetworkRole(.host, of: NodeID(Bytes32()))
    }

    /// Whether a role of another kind waits for the next catalog head.
    package func hasUnsavedNetworkRole() async throws -> Bool {
        let saved = try await lastLeaf(of: .extended, about: ExtensionRecord.network)?.entry()
        guard case .extended(_, let content)? = saved?.fact else { return try await recordedNetworkRole() != nil }
        return try await recordedNetworkRole()?.kind != NetworkRole(content)?.kind
    }
}
