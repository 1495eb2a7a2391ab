import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud share`: lets others read a snapshot, or paths in it.
package struct ShareRequest: Operation {
    package static let name = "share"
    package static let fabricNeed = FabricNeed.always

    package var snapshot: String
    /// As they were typed. Empty: everything.
    package var paths: [RawText]
    /// Where relative paths start. Absolute.
    package var directory: RawText
    /// Who is to read it, for the owner's own list.
    package var recipient = ""
    /// The text of a `ContactCard`: nobody else can use the code then.
    package var card: String?
    /// Copies all of it, so that it can be taken back.
    package var reseals = false

    package init(snapshot: String, paths: [RawText], directory: RawText = "/") {
        (self.snapshot, self.paths, self.directory) = (snapshot, paths, directory)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> NewShareReport {
        let owner = try node.owner()
        try owner.requireNetwork(for: "share")
        let card = try card.map { try ContactCard(text: $0) }
        let chosen = try await SnapshotChoice.making(snapshot, having: paths, from: directory, of: owner)
        let caveats = try await chosen.warn(owner, emit: emit)
        let name = recipient.isEmpty ? card?.name ?? "" : recipient
        let wish = MakeShare.Wish(paths: chosen.paths, name: name, reseals: reseals, caveats: caveats)
        let made = try await ShareService(owner).share(chosen.snapshot, wish, observer: OperationEvent.observer(emit))
        let now = owner.context.time.now
        return NewShareReport(
            share: ShareReport(made.record, at: now), words: card == nil ? made.code.words : nil,
            sealed: try card.map { try SealedCode.seal(made.code, to: $0) }, cardWords: card?.words,
            warnings: caveats.isEmpty ? nil : [caveats].lines)
    }
}
