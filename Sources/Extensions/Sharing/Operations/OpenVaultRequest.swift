import QuloudCore
import QuloudServices

/// `quloud vault open`: brings a vault of somebody else into a folder.
package struct OpenVaultRequest: Operation {
    package static let name = "open-vault"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    package var owner: String?
    package var trustee: String?
    /// The id of a snapshot, or its beginning; nil for the newest.
    package var snapshot: String?
    /// Absolute.
    package var target: RawText
    package var overwrite: Bool
    /// Asks with this key instead of the owner's own.
    package var passphrase: PassphraseKey?

    package init(
        _ vault: String, of owner: String? = nil, via trustee: String? = nil, snapshot: String? = nil, target: RawText,
        overwrite: Bool = false
    ) {
        (self.vault, self.owner, self.trustee) = (vault, owner, trustee)
        (self.snapshot, self.target, self.overwrite) = (snapshot, target, overwrite)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> OpenedVaultReport {
        let service = try node.owner()
        try await service.context.requireBroker(to: "open the vault")
        let (offer, opened) = try await VaultWish(vault, owner, trustee, passphrase).open(in: node)
        guard let opened else { return OpenedVaultReport(offer: VaultOfferReport(offer, node), restore: nil) }
        let (reading, chosen) = (opened.reading, try choose(among: opened.snapshots))
        let tree = try RestoreRequest.openTarget(target, overwrite: overwrite, in: node)
        var (sum, seconds) = (RestoreProgress(), 0.0)
        var caveats = SnapshotCaveats()
        // Where folders overlap, the newest version of a file is the one that stays.
        for snapshot in overwrite ? chosen : chosen.reversed() {
            let (done, took) = try await service.timed {
                try await reading.restore(snapshot, into: tree, observer: OperationEvent.observer(emit))
            }
            caveats.add(
                try await SnapshotCaveats(ofForeign: snapshot, among: opened.snapshots.reversed(), reading.browser()))
            sum.files += done.files
            sum.unchangedFiles += done.unchangedFiles
            sum.bytes += done.bytes
            sum.problems += done.problems
            sum.incomplete += done.incomplete
            seconds += took.inSeconds
        }
        for note in caveats.notes { emit(.note(note)) }
        let newest = chosen[chosen.count - 1]
        return OpenedVaultReport(
            offer: VaultOfferReport(offer, node),
            restore: RestoreReport(
                snapshot: newest.id.description, takenAt: newest.createdAt.milliseconds, newer: 0, target: target,
                files: sum.files, unchanged: sum.unchangedFiles, bytes: sum.bytes, problems: sum.problems,
                incomplete: sum.incomplete, missed: 0, seconds: seconds),
            keptUntil: reading.keptUntil?.milliseconds)
    }

    /// The newest of each set, or the one that was named. Not empty.
    private func choose(among snapshots: [Snapshot]) throws -> [Snapshot] {
        guard !snapshots.isEmpty else {
            throw Failure(
                .notFound, "this vault has no snapshots yet",
                hint: "if its owner has just made a backup, try again in a minute")
        }
        guard let name = snapshot, name != "latest" else { return Array(snapshots.reversed()).newestOfEach }
        let found = snapshots.filter { $0.id.description.hasPrefix(name.lowercased()) }
        guard found.count == 1 else {
            let ids = snapshots.prefix(5).map { String($0.id.description.prefix(8)) }.joined(separator: ", ")
            throw Failure(
                .notFound, "the vault has \(found.isEmpty ? "no snapshot" : "more than one snapshot") matching \(name)",
                hint: "choose one of its newest snapshots: \(ids)")
        }
        return found
    }
}
