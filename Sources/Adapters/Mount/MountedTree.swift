import QuloudSystem

/// What a mount shows. Paths are absolute, with "/" for the mount's own folder.
///
/// The kernel caches content by path, so the path of a file must never come to mean other content.
package protocol MountedTree: Sendable {
    func entry(at path: [UInt8]) async throws(Errno) -> MountedEntry
    /// Hands over the names in a folder, some at a time.
    func names(in path: [UInt8], _ take: ([[UInt8]]) -> Void) async throws(Errno)
    /// Fewer than `count` bytes at the end of the file.
    func read(_ path: [UInt8], at offset: Int64, count: Int) async throws(Errno) -> [UInt8]
}

package struct MountedEntry: Sendable, Equatable {
    /// With the type of the entry, as `stat` has it.
    package var mode: UInt32
    /// The same for all names of one file.
    package var inode: UInt64
    package var links = 1
    package var user: UInt32 = 0
    package var group: UInt32 = 0
    package var size: Int64 = 0
    /// The ranges of a file that hold data, in order; the rest is holes.
    package var extents: [Range<Int64>] = []
    /// Since 1970-01-01 UTC.
    package var modifiedSeconds: Int64 = 0
    package var modifiedNanoseconds = 0
    package var deviceMajor: UInt32 = 0
    package var deviceMinor: UInt32 = 0
    /// Where a symbolic link points.
    package var target: [UInt8] = []
    /// Extended attributes, by name.
    package var xattrs: [[UInt8]: [UInt8]] = [:]

    package init(mode: UInt32, inode: UInt64) { (self.mode, self.inode) = (mode, inode) }

    /// The next position that holds data, or the next one in a hole, as lseek(2) finds it; nil where it fails with ENXIO.
    func seek(from offset: Int64, toHole: Bool) -> Int64? {
        guard (0..<size).contains(offset) else { return nil }
        var (low, high) = (0, extents.count)
        while low < high {
            let middle = (low + high) / 2
            if extents[middle].upperBound > offset { high = middle } else { low = middle + 1 }
        }
        let next = low < extents.count ? extents[low] : nil
        guard toHole else { return next.map { max($0.lowerBound, offset) } }
        return next?.contains(offset) == true ? next?.upperBound : offset
    }
}
