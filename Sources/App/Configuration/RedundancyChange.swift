import QuloudCore

/// A change of the settings after which repair uploads more copies of what is stored already.
package struct RedundancyChange: Sendable, Equatable {
    /// nil for all backups.
    private let set: String?
    private let old: Int
    private let new: Int
    /// The commands that erasure-code the old data instead; empty unless `pieces` is the cause.
    private let conversions: [String]

    /// nil if no stored data needs more copies.
    package init?(from before: Configuration, to after: Configuration) {
        let names: [String?] = [nil] + after.backups.map(\.name).filter(before.backups.map(\.name).contains)
        let changes = names.map { (set: $0, old: Self.copies(of: $0, in: before), new: Self.copies(of: $0, in: after)) }
        let raised = changes.filter { $0.new > $0.old }
        guard let first = raised.first else { return nil }
        (set, old, new) = first
        let coded = raised.filter { Self.spare(of: $0.set, in: after) + 1 == $0.new }
        let vaults = Set(coded.map { change in after.backups.first { $0.name == change.set }?.vault ?? KeyRing.usual })
        conversions = vaults.sorted().map { vault in
            vault == KeyRing.usual ? "`quloud convert`" : "`quloud convert \(Wording.argument(vault))`"
        }
    }

    /// Data in full copies must survive the loss of as many holders as erasure-coded data does.
    private static func copies(of set: String?, in configuration: Configuration) -> Int {
        let backup = configuration.backups.first { $0.name == set }
        return max(configuration.owner.quorum, backup?.quorum ?? 0, spare(of: set, in: configuration) + 1)
    }

    private static func spare(of set: String?, in configuration: Configuration) -> Int {
        let backup = configuration.backups.first { $0.name == set }
        let pieces = backup.flatMap { $0.pieces.isEmpty ? nil : $0.pieces } ?? configuration.owner.pieces
        return PieceCounts(pieces)?.spare ?? 0
    }

    /// nil if nothing is stored yet.
    /// - Parameter storedBytes: one copy of all the node's data; nil if that is not known.
    package func text(storedBytes: Int64?) -> String? {
        guard storedBytes != 0 else { return nil }
        let data = set.map { "the data of \($0)" } ?? "the data"
        var text = "repair will raise \(data) that is stored in full replicas from \(old) to \(new) replicas"
        if let storedBytes {
            text += ", which uploads and stores up to \(Wording.bytes(storedBytes * Int64(new - old))) more"
        }
        guard !conversions.isEmpty else { return text }
        return text
            + "; to erasure-code that data instead, run \(conversions.joined(separator: " and ")) right afterwards"
    }
}
