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
        let token = try await node.cards.open(file)
        let card: AuditCard
        do {
            // Damage at its end must not show only after hours of challenges.
            card = try await token.read { _, _ in }
        } catch is WireError {
            throw Failure(
                .failed, "\(file.text) is not an audit token, or is damaged",
                hint: "ask the owner to create one with `quloud audit --write-card FILE`")
        }
        let labels = Dictionary(try await context.catalog.nodes().map { ($0.id, $0.label) }, uniquingKeysWith: { $1 })
        let outcomes = try await CardAudit(token, by: context.with(context.policy.overLinks)).run()
        return CardReport(
            issuedAt: card.issued.milliseconds, chunks: card.chunkCount,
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
    package typealias Fill = @Sendable (AuditCardFile) async throws -> AuditCard

    package let open: @Sendable (RawText) async throws -> AuditCardFile
    /// The file gets its name only once it has been filled.
    package let create: @Sendable (RawText, Fill) async throws -> AuditCard

    package init(
        open: @escaping @Sendable (RawText) async throws -> AuditCardFile,
        create: @escaping @Sendable (RawText, Fill) async throws -> AuditCard
    ) { (self.open, self.create) = (open, create) }

    private static let missing = Failure(.notFound, "this node has no place for audit tokens")
    static let none = CardFiles(open: { _ in throw missing }, create: { _, _ in throw missing })
}
