import QuloudCore

/// A backup set of one database.
package struct DatabaseSet: Encodable, Sendable {
    /// The database's absolute path.
    package let path: RawText
    /// The name of the backup set.
    package let set: String
    /// When the set is backed up, such as "every 15m".
    package let schedule: String

    package init(path: RawText, set: String, schedule: String) {
        (self.path, self.set, self.schedule) = (path, set, schedule)
    }
}
