import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault request`: asks trustees for the key to a vault of somebody else.
package struct AskForVaultRequest: Operation {
    package static let name = "ask-for-vault"
    package static let fabricNeed = FabricNeed.always

    /// Empty: shows what there is, and asks for nothing.
    package var vault: String
    /// Whose it is: the text of a contact card, or a name; nil for anybody.
    package var owner: String?
    /// A node that is asked, and no other; nil for all.
    package var trustee: String?
    /// The text of a card: hands the right on to that person.
    package var successor: String?
    /// Asks with this key instead of the owner's own.
    package var passphrase: PassphraseKey?

    package init(_ vault: String, of owner: String? = nil, via trustee: String? = nil, successor: String? = nil) {
        (self.vault, self.owner, self.trustee, self.successor) = (vault, owner, trustee, successor)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [VaultOfferReport] {
        let wish: KeyRequest.Wish = successor != nil ? .handOn : vault.isEmpty ? .look : .ask
        let offers = try await VaultWish(vault, owner, trustee, passphrase).offers(
            wish, in: node, successor: try successor.map { try ContactCard(text: $0) })
        if !vault.isEmpty, offers.isEmpty {
            throw passphrase == nil ? TrustError.notEntitled.failure : PassphraseKey.unknown
        }
        return offers.map { VaultOfferReport($0, node) }
    }
}
