import QuloudCore
import QuloudOwner

/// The one answer to "could I get it back?", for everything that this node backs up.
package struct Recoverability: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable { case set, folders, database, log, vault }

    package struct Item: Codable, Sendable, Equatable {
        /// "set", "folders" (backups without a set, or a vault's objects), "database", "log" or "vault".
        package var kind: Kind
        package var name: String
        /// The newest backup is complete: no file was unreadable, no folder has shrunk, and no event awaits upload.
        package var isWhole: Bool
        /// When the newest whole backup was made; nil if there is none.
        package var wholeAt: Int64?
        /// It could be restored now from the holders that are online.
        package var isRestorable: Bool
        /// A new machine could restore it with only the recovery phrase.
        package var survivesMachineLoss: Bool
        /// The same, without the holders that share this machine's label; nil if this machine has no label.
        package var survivesSiteLoss: Bool?
        /// How many more holders may fail; negative if too many have failed already.
        package var spareHolders: Int
        /// The same, once all offline holders are back.
        package var storedSpareHolders: Int
        /// The number of spare holders that the configuration requires.
        package var wantedSpareHolders: Int
        /// It has the configured redundancy on holders that are online.
        package var isProtected: Bool
        /// Stored bytes with too few copies left, even if all offline holders come back.
        package var lostBytes: Int64
        /// Stored bytes that would not survive the loss of this site.
        package var siteOnlyBytes: Int64
        /// A holder at another site could store that data.
        package var needsOffSiteCopies: Bool
        /// Some of it was stored with less redundancy than the configuration requires.
        package var isTooWeak: Bool
        /// Folders that are empty or much smaller than before, until you run `quloud accept`.
        package var shrunk: [ShrunkFolder]
        /// What its backups have observed; nil for databases, logs, objects and vaults.
        package var source: Source?
        /// The own stores that have all of its content; nil if the node has none.
        package var stores: [String]?
        /// Where the newest snapshot goes: names of stores, and "@members" for the network; nil for everywhere.
        package var to: [String]?
        /// It can be restored only after a disk has been plugged in; nil otherwise.
        package var needsDisk: Bool?
        /// "passed" if a destination that has it passed a rehearsal, "failed" if all of those failed, else "untried".
        package var rehearsal: RehearsalVerdict?
        /// A recovery has not found all of it, and has not searched every source yet; nil otherwise.
        package var isUnchecked: Bool?
        /// The stores on the disk of its own files, if it has no other replica; nil otherwise.
        package var onlyOnSourceDisk: [String]?

        package var goesToMembers: Bool { to?.contains(Reach.membersName) ?? true }
    }

    package struct Source: Codable, Sendable, Equatable {
        /// What `quloud accept` calls it.
        package var argument: String
        /// When the newest snapshot was made.
        package var lastAt: Int64
        /// When the next backup counts as overdue; nil if a schedule runs it, or if none is expected.
        package var overdueAt: Int64?
        package var usualGapSeconds: Double?
        /// Its owner has accepted that no further backup follows.
        package var isRetired = false
        /// Why the last backup failed, for one without a set.
        package var problem: String?
        /// Named paths that were skipped, or not saved consistently.
        package var gaps: [SourceProblem] = []
        /// Files that a drill found to differ from their backup, although their size and times are unchanged.
        package var differing: [RawText] = []
        /// The size of the newest snapshot.
        package var bytes: Int64
        package var heldSnapshots = 0
        /// The vanished content that holds keep.
        package var heldBytes: Int64 = 0
    }

    package struct ShrunkFolder: Codable, Sendable, Equatable {
        package var path: RawText
        /// The last snapshot in which the folder was whole. No retention policy forgets it.
        package var snapshot: String
        package var snapshotAt: Int64
        package var cause: SourceWarning.Cause?
        /// Counts, or a command's output; nil if only the root above the affected path is known.
        package var detail: String?

        /// Files are missing, and those that are left are good.
        package var isLossOfFiles: Bool { ![.replaced, .dumpFailed, .damaged].contains(cause) }
    }

    package var items: [Item]
    /// Stored bytes, of snapshots of any age, that cannot be fetched until more holders are back; nil if there are none.
    package var unavailableBytes: Int64?
    /// Whether each person who is entitled to a vault's key could obtain it.
    package var keys: [KeyAccess]
    /// Holders store everything until then, even if this node never renews a lease.
    package var keptUntil: Int64?
    /// This machine's label; empty if it has none.
    package var site: String
}

/// What was observed of one set, database, log or vault.
package struct RecoverabilityFacts: Sendable {
    package var kind: Recoverability.Kind
    package var name: String
    package var copies: RestoreOutlook.Facts
    /// The redundancy that is wanted.
    package var settings: OwnerSettings
    /// False if the copies were counted for more chunks than its own.
    package var isExact = true
    package var isWhole = true
    package var wholeAt: Timestamp?
    package var shrunk: [Recoverability.ShrunkFolder] = []
    package var source: Recoverability.Source?
    /// The own stores that would be lost together with its files.
    package var storesOnSourceDisk: Set<NodeID> = []

    package init(_ kind: Recoverability.Kind, _ name: String, _ copies: RestoreOutlook.Facts, _ settings: OwnerSettings)
    {
        (self.kind, self.name, self.copies, self.settings) = (kind, name, copies, settings)
    }
}

extension Recoverability {
    /// A pure function of its facts.
    /// - Parameter all: the chunks of all snapshots, not only of the newest.
    package init(
        _ facts: [RecoverabilityFacts], all: CopyCensus = [:], keys: [KeyAccess], keptUntil: Timestamp?, site: String,
        stores: [OwnStore] = []
    ) {
        (self.keys, self.keptUntil, self.site) = (keys, keptUntil?.milliseconds, site)
        let unavailable = all.filter { !$0.key.isRestorable && $0.key.storedSpare >= 0 }
        unavailableBytes = unavailable.isEmpty ? nil : unavailable.values.reduce(0, +)
        items = facts.map { facts in
            let outlook = RestoreOutlook(facts.copies, wanting: facts.settings)
            let complete = stores.filter { outlook.completeStores.contains($0.id) }
            let meant = complete.filter { facts.settings.reach.includes(store: $0.id) }
            let wanted =
                facts.settings.isStoresOnly
                ? max(meant.count - 1, 0) : facts.settings.spare + meant.count { $0.role == .extra }
            let beside = complete.filter { facts.storesOnSourceDisk.contains($0.id) }.map(\.name)
            let isOnlyBeside = !beside.isEmpty && outlook.storedSpareHolders < beside.count
            return Item(
                kind: facts.kind, name: facts.name, isWhole: facts.isWhole && facts.shrunk.isEmpty,
                wholeAt: facts.wholeAt?.milliseconds, isRestorable: outlook.isRestorable,
                survivesMachineLoss: outlook.survivesMachineLoss && !isOnlyBeside,
                survivesSiteLoss: site.isEmpty && stores.isEmpty ? nil : outlook.survivesSiteLoss,
                spareHolders: outlook.spareHolders,
                storedSpareHolders: outlook.storedSpareHolders, wantedSpareHolders: wanted,
                isProtected: outlook.isProtected, lostBytes: facts.isExact ? outlook.lostBytes : 0,
                siteOnlyBytes: outlook.siteOnlyBytes, needsOffSiteCopies: outlook.needsOffSiteCopies,
                isTooWeak: facts.isExact && outlook.isTooWeak, shrunk: facts.shrunk, source: facts.source,
                stores: stores.isEmpty ? nil : complete.map(\.name), to: facts.settings.reach.names(among: stores),
                needsDisk: outlook.needsDisk ? true : nil,
                onlyOnSourceDisk: isOnlyBeside ? beside : nil)
        }
    }

    /// Sets, folders and logs. Databases and vaults are parts or groups of these, and would be reported twice.
    package var backups: [Item] { items.filter { $0.kind != .database && $0.kind != .vault } }

    package func item(ofSet name: String) -> Item? { items.first { $0.kind == .set && $0.name == name } }
}
