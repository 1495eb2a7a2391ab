import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Leaves the head of a share with the nodes that keep its start: whoever has the code finds it there.
package struct ShareHeads: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Returns how many nodes keep it now.
    @discardableResult
    package func spread(_ share: ShareRecord) async throws -> Int {
        let epoch = try await context.vaults.epoch(share.epoch)
        let content = ShareContent(epoch: epoch.id, secret: epoch.secret, start: share.start)
        let keys = try content.code.keys()
        return try await ReaderHeads(context).spread(
            content.encoded, sealedBy: keys.sealingHeads, signedBy: keys.head, with: share.start
        ).count
    }
}
