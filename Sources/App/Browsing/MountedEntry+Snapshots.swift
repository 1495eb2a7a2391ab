import Glibc
import QuloudCore
import QuloudMount
import QuloudOwner

extension MountedEntry {
    /// A folder or link that the mount adds itself.
    /// - Parameter modified: milliseconds since 1970-01-01 UTC.
    init(own path: [UInt8], mode: UInt32, modified: Int64) {
        self.init(mode: mode, inode: Self.inode(path, in: ""))
        (user, group, modifiedSeconds) = (getuid(), getgid(), modified / 1000)
    }

    init(_ status: EntryStatus, in snapshot: String) {
        let (entry, attributes) = (status.entry, status.entry.attributes)
        self.init(
            mode: Self.type(of: entry.kind) | UInt32(attributes.mode) & 0o7777,
            inode: Self.inode((entry.original ?? entry.path).bytes, in: snapshot))
        (user, group, links) = (attributes.user, attributes.group, max(status.links, 1))
        (modifiedSeconds, modifiedNanoseconds) = (attributes.modifiedSeconds, Int(attributes.modifiedNanoseconds))
        (size, extents) = (entry.size, status.blocks(of: 4096))
        for xattr in attributes.xattrs { xattrs[xattr.name] = xattr.value }
        if case .symlink(let text) = entry.kind { (target, size) = (text, Int64(text.count)) }
        if case .special(let special) = entry.kind, let number = special.number {
            (deviceMajor, deviceMinor) = (number.major, number.minor)
        }
    }

    /// A 64-bit hash that is stable while the process runs. It differs between snapshots, or tools such as `diff` and
    /// `cp -a` would take two versions for one file.
    private static func inode(_ path: [UInt8], in snapshot: String) -> UInt64 {
        var hasher = Hasher()
        hasher.combine(snapshot)
        hasher.combine(path)
        return max(UInt64(truncatingIfNeeded: hasher.finalize()), 1)
    }

    private static func type(of kind: SnapshotEntry.Kind) -> UInt32 {
        switch kind {
        case .file: S_IFREG
        case .directory: S_IFDIR
        case .symlink: S_IFLNK
        case .special(.fifo): S_IFIFO
        case .special(.socket): S_IFSOCK
        case .special(.characterDevice): S_IFCHR
        case .special(.blockDevice): S_IFBLK
        }
    }
}
