import QuloudCore

/// A holder's durable list of revoked repair tokens. While it cannot be read, no token is accepted.
package actor RevokedTokens {
    private struct Entry: Sendable {
        let token: RepairTokenID
        let expires: Timestamp
        let sender: NodeID
    }

    private let records: RepairRecords
    private let turn = AsyncLock()
    private var cached: [Entry]?

    private static let name = "revoked"
    private static let (countMax, perSenderMax) = (60_000, 256)
    /// An entry outlasts its token, so that a clock that ran ahead does not bring the token back.
    private static let margin = Limits.repairTokenLifeMax

    package init(_ records: RepairRecords) { self.records = records }

    package func contains(_ token: RepairTokenID) async throws -> Bool {
        try await entries().contains { $0.token == token }
    }

    package func add(_ token: RepairToken, from sender: NodeID, now: Timestamp) async throws {
        try await turn.lock()
        defer { turn.unlock() }
        guard try await !contains(token.id) else { return }
        let kept = try await entries().filter { now.since($0.expires) < Self.margin }
        guard kept.count < Self.countMax, kept.count(where: { $0.sender == sender }) < Self.perSenderMax else {
            throw RepairRefusal.noSpace
        }
        let all = kept + [Entry(token: token.id, expires: token.terms.expires, sender: sender)]
        try await records.write(Self.name) { @Sendable writer in
            writer.put(counted: all) { writer, entry in
                writer.put(entry.token)
                writer.put(entry.expires)
                writer.put(entry.sender)
            }
        }
        cached = all
    }

    private func entries() async throws -> [Entry] {
        if let cached { return cached }
        let read = try await records.read(Self.name) { @Sendable reader in
            try reader.counted { try Entry(token: $0.id(), expires: $0.timestamp(), sender: $0.id()) }
        }
        // An addition may have finished during the read.
        let entries = cached ?? read ?? []
        cached = entries
        return entries
    }
}
