import QuloudCore

/// The files with several names that a walk has met, so that a further name becomes a hard link.
///
/// A number of an inode alone says nothing: while the walk goes on, a file may be removed and its number given to another.
/// So a name is a link only to a file whose content was read when it had the very same stamp, change time included.
struct LinkTable {
    private var known: [FileIdentity: (path: TreePath, stamp: FileStamp)] = [:]

    /// The first name of the same file.
    func original(of stamp: FileStamp) -> TreePath? {
        guard stamp.links > 1, let known = known[stamp.identity], known.stamp == stamp else { return nil }
        return known.path
    }

    /// - Parameter stamp: what the file had when its content was read; nil when it changed meanwhile.
    mutating func note(_ path: TreePath, read stamp: FileStamp?) {
        guard let stamp, stamp.links > 1 else { return }
        known[stamp.identity] = (path, stamp)
    }
}
