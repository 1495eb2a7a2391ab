import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudSystem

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
                .failed, "\(file.text) is not an audit token, or is damaged",
                hint: "ask the owner to create one with `quloud audit --write-card FILE`")
        }
        let labels = Dictionary(try await context.catalog.nodes().map { ($0.id, $0.label) }, uniquingKeysWith: { $1 })
        let outcomes = try await CardAudit(card, by: context.withoutWaiting).run()
        return CardReport(
            issuedAt: card.issued.milliseconds, chunks: card.chunks.count,
            holders: outcomes.sorted { $0.key < $1.key }.map { id, outcome in
                CardReport.Holder(
                    node: id.description, name: node.friends.name(of: id) ?? labels[id] ?? "", proved: outcome.proved,
                    lost: outcome.lost.map(\.description), open: outcome.open,
                    isUnasked: outcome.isUnasked ? true : nil)
            })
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
