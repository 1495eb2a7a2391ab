import QuloudCore
import QuloudOwner

/// What the work on a recovery's sources shares within one process.
package final class SourceWatch: Sendable {
    /// What the settings in a history say about its sources.
    package struct SavedSettings: Sendable {
        package var stores: [OwnStore]
        package var replicas: Int

        package init(stores: [OwnStore], replicas: Int) { (self.stores, self.replicas) = (stores, replicas) }
    }

    /// Parses saved settings; nil if they cannot be read.
    package let readSettings = Latest<@Sendable ([UInt8]) -> SavedSettings?>({ _ in nil })
    /// Checks the role that a history records; nil if this machine has joined a network.
    package let readRole = Latest<@Sendable (NetworkRole) -> FormerNetwork?>({ _ in nil })
    /// Called with the snapshots before and after, when a source changes a recovered history. It may be called again.
    package let onNewerHistory = Latest<@Sendable ([Snapshot], [Snapshot]) throws -> Void>({ _, _ in })
    /// Knows which sets have such snapshots, and have not been restored since.
    package let restoreHold = Latest<RestoreHold?>(nil)
    /// Whether a recovery has found other settings for the set of this name, and the owner has yet to choose. Its policy
    /// may be outdated, and must not forget anything by itself. It blocks.
    package let isUndecided = Latest<@Sendable (String) -> Bool>({ _ in false })
    /// Why the history of a source that has answered could not be taken.
    let problems = Latest<[NodeID: String]>([:])
    /// The last count of unchecked chunks, and the catalog's totals at that time.
    let unchecked = Latest<(basis: [Int], count: Int)?>(nil)
    let hearing = AsyncLock()
    /// Apart from `hearing`, so that a source can be given up while another is read.
    let saving = AsyncLock()
}
