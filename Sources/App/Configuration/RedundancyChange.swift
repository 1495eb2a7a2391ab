import QuloudCore

/// A change of the settings after which repair uploads more copies of what is stored already.
package struct RedundancyChange: Sendable, Equatable {
    /// nil for all backups.
    private let set: String?
    private let old: Int
    private let new: Int

    /// nil if no stored data needs more copies.
    package init?(from before: Configuration, to after: Configuration) {
        let names: [String?] = [nil] + after.backups.map(\.name).filter(before.backups.map(\.name).contains)
        let changes = names.map { (set: $0, old: Self.copies(of: $0, in: before), new: Self.copies(of: $0, in: after)) }
        guard let raised = changes.first(where: { $0.new > $0.old }) else { return nil }
        (set, old, new) = raised
    }

    /// Data in full copies must survive the loss of as many holders as erasure-coded data does.
    private static func copies(of set: String?, in configuration: Configuration) -> Int {
        let backup = configuration.backups.first { $0.name == set }
        let pieces = backup.flatMap { $0.pieces.isEmpty ? nil : $0.pieces } ?? configuration.owner.pieces
        return max(configuration.owner.quorum, backup?.quorum ?? 0, (PieceCounts(pieces)?.spare ?? 0) + 1)
    }

    /// nil if nothing is stored yet.
    /// - Parameter storedBytes: one copy of all the node's data.
    package func text(storedBytes: Int64) -> String? {
        guard storedBytes > 0 else { return nil }
        let data = set.map { "the data of \($0)" } ?? "the data"
        return "repair will raise \(data) that is stored in full replicas from \(old) to \(new) replicas, "
            + "which uploads and stores up to \(Wording.bytes(storedBytes * Int64(new - old))) more"
    }
}
