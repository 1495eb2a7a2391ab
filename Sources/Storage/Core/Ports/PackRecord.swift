/// What a holder's index knows of a pack, besides its holdings.
package struct PackRecord: Sendable, Equatable {
    package let pack: PackID
    /// How much of the file the index has taken note of. If the file is longer, the rest may be blobs that it lacks.
    package var length: Int64 = 0
    /// Blobs that no holding refers to any more, and whose space has not been freed.
    package var deadBlobs = 0
    package var deadBytes: Int64 = 0
    /// When an audit or the scrub last read all of it.
    package var readAt: Timestamp?

    package init(_ pack: PackID) { self.pack = pack }
}

package enum PackQuery: Sendable {
    /// In order of name.
    case after(PackID?)
    case named([PackID])
    /// Those with dead blobs, in order of name.
    case untidy(after: PackID?)
    /// Those that were last read before then, or never; the longest ago first.
    case unread(since: Timestamp)
}

/// Only `length` makes a record; the others do nothing without one.
package enum PackChange: Sendable, Equatable {
    case length(PackID, Int64)
    /// Adds to its dead blobs. Negative when they have been freed.
    case dead(PackID, blobs: Int, bytes: Int64)
    case read(PackID, at: Timestamp)
    /// Its file is gone. The record goes too, unless it has holdings.
    case removed(PackID)
}
