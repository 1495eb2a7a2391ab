import QuloudCore
import QuloudSystem

/// `quloud audit --write-card`: lets somebody audit in this owner's place.
package struct WriteCardRequest: Operation {
    package static let name = "write-card"
    package static let fabricNeed = FabricNeed.never

    package var file: RawText
    package init(to file: RawText) { self.file = file }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> CardReport {
        let owner = try node.owner()
        let card = try await AuditCard(of: owner.context)
        // First: whoever has the card may use it.
        try await owner.propose([card.isGiven])
        try await node.cards.write(file, card.encoded)
        return CardReport(issuedAt: card.issued.milliseconds, chunks: card.chunks.count, holders: [])
    }
}

/// `quloud audit --card`: audits in the place of whoever wrote the card.
package struct CardAuditRequest: Operation {
    package static let name = "audit-card"
    package static let fabricNeed = FabricNeed.always

    package var file: RawText
    package init(_ file: RawText) { self.file = file }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> CardReport {
        let context = try node.owner().context
        let card: AuditCard
        do {
            card = try AuditCard(encoded: try await node.cards.read(file))
        } catch is WireError {
            throw Failure(
                .failed, "\(file.text) is no audit card, or damaged", hint: "quloud audit --write-card makes one")
        }
        let labels = Dictionary(try await context.catalog.nodes().map { ($0.id, $0.label) }, uniquingKeysWith: { $1 })
        let outcomes = try await CardAudit(card, by: context).run()
        return CardReport(
            issuedAt: card.issued.milliseconds, chunks: card.chunks.count,
            holders: outcomes.sorted { $0.key < $1.key }.map { id, outcome in
                CardReport.Holder(
                    node: id.description, name: node.friends.name(of: id) ?? labels[id] ?? "", proved: outcome.proved,
                    lost: outcome.lost.map(\.description), open: outcome.open)
            })
    }
}

package struct CardReport: Codable, Sendable, Equatable {
    package struct Holder: Codable, Sendable, Equatable {
        package var node: String
        package var name: String
        package var proved: Int
        package var lost: [String]
        /// Copies that nothing was said of.
        package var open: Int
    }
    /// When the card was written.
    package var issuedAt: Int64
    package var chunks: Int
    package var holders: [Holder]

    package var loss: Failure? {
        holders.contains { !$0.lost.isEmpty }
            ? Failure(.loss, [])
            : holders.contains { $0.open > 0 } ? Failure(.partly, []) : nil
    }
}

/// Where cards lie: files that only their user may read.
package struct CardFiles: Sendable {
    package let read: @Sendable (RawText) async throws -> [UInt8]
    package let write: @Sendable (RawText, [UInt8]) async throws -> Void

    package init(
        read: @escaping @Sendable (RawText) async throws -> [UInt8],
        write: @escaping @Sendable (RawText, [UInt8]) async throws -> Void
    ) { (self.read, self.write) = (read, write) }

    static let none = CardFiles { _ in
        []
    } write: { _, _ in
    }
}
