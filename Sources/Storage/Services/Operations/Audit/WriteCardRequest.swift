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
        let card = try await node.cards.create(file) { token in
            let card = try await token.write(of: owner.context)
            // Before the file can be found: whoever has the card may use it.
            try await owner.propose([token.fact(of: card)])
            return card
        }
        return CardReport(issuedAt: card.issued.milliseconds, chunks: card.chunkCount, holders: [])
    }
}
