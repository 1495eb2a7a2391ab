extension CustodyCatalog {
    /// Every repair token that this owner has given, oldest first.
    package func repairTokens() async throws -> [GivenToken] {
        try await extensionRecords(ExtensionRecord.repairToken).values.map { try GivenToken(encoded: $0.content) }
            .sorted { ($0.token.terms.issued, $0.token.id) < ($1.token.terms.issued, $1.token.id) }
    }
}

extension GivenToken {
    package var fact: CustodyFact {
        .extended(name: ExtensionRecord.repairToken + token.id.description, content: encoded)
    }
}
