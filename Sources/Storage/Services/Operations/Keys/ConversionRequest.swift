import QuloudCore
import QuloudOwner

/// `quloud convert`: what it takes to store a vault's snapshots with the present redundancy. Changes nothing.
package struct ConversionRequest: Operation {
    package static let name = "conversion"
    package static let fabricNeed = FabricNeed.always

    package var vault: String

    package init(vault: String = KeyRing.usual) { self.vault = vault }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ConversionReport {
        let owner = try node.owner()
        try owner.requireNetwork(for: "convert")
        let context = owner.context
        let whole = try await ResealCost(of: vault, in: context) { owner.settings(of: $0) }
        let cost = whole.isNeeded ? whole : ResealCost()
        let online = try await Discovery(context).holders()
        let room = online.map { min(max($0.freeBytes, 0), 1 << 50) }
        let usable = room.reduce(0) { $0 + min($1, cost.shareBytes) }
        return ConversionReport(
            vault: vault, chunks: cost.chunks, downloadBytes: cost.bytes, uploadBytes: cost.uploadBytes,
            newBytes: cost.newBytes, oldBytes: cost.oldBytes, holdersNeeded: cost.holders, holdersOnline: online.count,
            freeBytes: room.reduce(0, +), lackingBytes: max(0, cost.newBytes - usable))
    }
}

package struct ConversionReport: Codable, Sendable, Equatable {
    package var vault: String
    package var chunks: Int
    /// The most that is downloaded. Unchanged local files are read instead.
    package var downloadBytes: Int64
    package var uploadBytes: Int64
    /// The space that the converted data takes at all holders together.
    package var newBytes: Int64
    /// The space that the old data takes until it is pruned and its deletion lock has ended.
    package var oldBytes: Int64
    package var holdersNeeded: Int
    package var holdersOnline: Int
    /// The space that the online holders offer this owner together.
    package var freeBytes: Int64
    /// The space that is missing, given that no holder takes two copies or pieces of one chunk.
    package var lackingBytes: Int64

    /// Why the conversion cannot succeed now.
    package var obstacle: Failure? {
        if holdersOnline < holdersNeeded {
            return Failure(
                .failed,
                "the settings need \(holdersNeeded) holders, and \(holdersOnline) answered; nothing was converted",
                hint: "bring more holders online, or choose a redundancy that `quloud plan` lists")
        }
        guard lackingBytes > 0 else { return nil }
        return Failure(
            .failed,
            "the holders lack \(Wording.bytes(lackingBytes)) of space, since each chunk needs room at \(holdersNeeded) of them; "
                + "nothing was converted",
            hint: "ask for a larger quota, add a holder, or forget and prune old snapshots first")
    }

}
