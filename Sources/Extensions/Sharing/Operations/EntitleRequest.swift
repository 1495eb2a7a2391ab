import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault entitle`: somebody may have the key to a vault.
package struct EntitleRequest: Operation {
    package static let name = "entitle"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// The text of a `ContactCard`.
    package var card: String
    package var from: Int64?
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool
    package var isJobsOnly = false

    package init(
        _ card: String, to vault: String, from: Int64? = nil, until: Int64? = nil, delay: Duration = .zero,
        isTransferable: Bool = false
    ) {
        (self.vault, self.card, self.from, self.until) = (vault, card, from, until)
        (delaySeconds, self.isTransferable) = (delay.inSeconds, isTransferable)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let (card, now) = (try ContactCard(text: card), owner.context.time.now)
        let start = from.map { Timestamp(milliseconds: $0) } ?? now
        let end = until.map { Timestamp(milliseconds: $0) }
        if let end, end <= max(now, start) {
            throw Failure(
                .usage, "the access would end before it starts, or has already ended",
                hint: "give a later date for --until")
        }
        // Nobody renews what is stored once the owner is dead.
        let lease = owner.context.settings.lease.inSeconds
        guard delaySeconds >= 0, delaySeconds + max(0, start.since(now).inSeconds) <= lease / 2 else {
            throw Failure(
                .usage,
                "holders may delete your data before the reader gets access: without your node, they only "
                    + "guarantee to store it for \(Wording.count(Int(lease / 2 / 86_400), "day"))",
                hint: "use a shorter --delay or an earlier --from, or raise `[owner] lease`")
        }
        var entitlement = Entitlement(
            id: EntitlementID(owner.context.entropy.uint64()), to: card.name, key: card.signingKey, from: start,
            until: end, delay: .seconds(Int64(delaySeconds.rounded(.up))), isTransferable: isTransferable)
        entitlement.isJobsOnly = isJobsOnly
        var report = TrustReport(vault, try await TrustService(owner).entitle(entitlement, to: vault), node)
        report.cardWords = card.words
        return report
    }
}
