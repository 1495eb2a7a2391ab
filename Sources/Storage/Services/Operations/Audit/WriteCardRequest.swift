import QuloudCore
import QuloudOwner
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
