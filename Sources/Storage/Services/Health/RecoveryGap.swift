/// Something that a recovery from the words would not bring back as it is now, or that a recovery has left to do.
package struct RecoveryGap: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable {
        /// Holders do not have the current settings.
        case settings
        /// Holders do not know yet that a member was removed.
        case removal
        /// The words have changed, and no member keeps the broker's key for the new ones.
        case brokerKey
        /// The schedule of a set waits until its files are restored.
        case awaitingRestore
        /// A recovery has found a newer setting and not applied it.
        case withheld
        /// A recovery could not read the last saved settings.
        case unread
        /// It could not be checked.
        case unknown
    }

    package var kind: Kind
    /// The member, backup set or setting concerned; for `unknown`, the reason.
    package var name: String?
    /// When the node started trying to fix it.
    package var since: Int64?
    /// For `awaitingRestore`: what the last restore in place did not bring back.
    package var remainder: RestoreRemainder?
    /// For `awaitingRestore`: a snapshot that a later source has brought. Backups by hand wait for it too.
    package var newer: NewerSnapshot?
    /// For `withheld`: the file that has the newer settings. For `unread`: the file whose removal ends the wait.
    package var file: String?

    package init(
        _ kind: Kind, name: String? = nil, since: Int64? = nil, remainder: RestoreRemainder? = nil, file: String? = nil
    ) {
        self.file = file
        (self.kind, self.name, self.since, self.remainder) = (kind, name, since, remainder)
    }
}
