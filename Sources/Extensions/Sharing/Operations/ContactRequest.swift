import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud contact`: this owner's card, for others who want to share something with it.
package struct ContactRequest: Operation {
    package static let name = "contact"
    package static let fabricNeed = FabricNeed.never

    /// What it is to say of whom it is; nil for the machine's name.
    package var owner: String?

    package init(owner: String? = nil) { self.owner = owner }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ContactReport {
        let (card, text) = try node.owner().context.keys.contact.card(of: owner ?? node.host)
        return ContactReport(name: card.name, card: text, words: card.words)
    }
}
