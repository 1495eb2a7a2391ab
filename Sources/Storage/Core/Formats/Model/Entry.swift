/// What a file system says of an entry besides its content.
package struct EntryAttributes: Sendable, Equatable {
    /// Permission bits with set-uid, set-gid and sticky: the low 12 bits of `st_mode`.
    package var mode: UInt16
    /// `anybody`: whoever makes the entry.
    package var user: UInt32
    package var group: UInt32
    package var modifiedSeconds: Int64
    /// 0 ..< 1,000,000,000.
    package var modifiedNanoseconds: UInt32
    /// Extended attributes, in order of name.
    package var xattrs: [ExtendedAttribute]

    /// No user and no group: the system leaves an entry as it is when it is given to them (chown(2)).
    package static let anybody = UInt32.max

    package init(
        mode: UInt16, user: UInt32, group: UInt32, modifiedSeconds: Int64, modifiedNanoseconds: UInt32,
        xattrs: [ExtendedAttribute] = []
    ) {
        self.mode = mode
        self.user = user
        self.group = group
        self.modifiedSeconds = modifiedSeconds
        self.modifiedNanoseconds = modifiedNanoseconds
        self.xattrs = xattrs
    }
}

package struct ExtendedAttribute: Sendable, Equatable {
    package let name: [UInt8]
    package let value: [UInt8]
    package init(name: [UInt8], value: [UInt8]) {
        self.name = name
        self.value = value
    }
}

/// Tells whether a file is still the one that was read: unchanged stamp, unchanged content.
package struct FileStamp: Sendable, Equatable {
    package var device: UInt64
    package var inode: UInt64
    package var size: Int64
    package var modifiedSeconds: Int64
    package var modifiedNanoseconds: UInt32
    package var changedSeconds: Int64
    package var changedNanoseconds: UInt32
    /// Hard links to the inode.
    package var links: UInt32

    package init(
        device: UInt64, inode: UInt64, size: Int64, modifiedSeconds: Int64, modifiedNanoseconds: UInt32,
        changedSeconds: Int64, changedNanoseconds: UInt32, links: UInt32
    ) {
        self.device = device
        self.inode = inode
        self.size = size
        self.modifiedSeconds = modifiedSeconds
        self.modifiedNanoseconds = modifiedNanoseconds
        self.changedSeconds = changedSeconds
        self.changedNanoseconds = changedNanoseconds
        self.links = links
    }
}

extension FileStamp {
    /// What tells one file of this machine from all others at a time; later it may be another's.
    package var identity: FileIdentity { FileIdentity(device: device, inode: inode) }

    /// The same, but no file has it: what it is remembered with is to be looked at again.
    package var promisingNothing: FileStamp {
        var stamp = self
        stamp.inode = 0
        return stamp
    }

    /// The weaker test for pools, whose inode numbers and change times come and go.
    package func looksLike(_ remembered: FileStamp) -> Bool {
        remembered.inode != 0 && size == remembered.size
            && (modifiedSeconds, modifiedNanoseconds) == (remembered.modifiedSeconds, remembered.modifiedNanoseconds)
    }

    /// A file that was found with this stamp under a path has the content that it had with the other one.
    ///
    /// The device is left out: its number changes with every snapshot of a volume. `SourceVolume` decides whether
    /// another file system in the same place could have the same stamp.
    package func promisesContent(of other: FileStamp) -> Bool {
        var here = self
        here.device = other.device
        return here == other
    }
}

package struct FileIdentity: Hashable, Sendable {
    package let device: UInt64
    package let inode: UInt64
}

/// One name found in a source directory.
package struct SourceEntry: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case file
        case directory
        case symlink(target: [UInt8])
        case special(SpecialFile)
        /// Something that this version does not know: named, and left out.
        case unknown
    }
    package let name: [UInt8]
    package let kind: Kind
    package let attributes: EntryAttributes
    package let stamp: FileStamp
    /// What could not be read of the attributes; they are kept without it.
    package let note: String?
    /// Bytes of a file that take no space on its disk.
    package var holeBytes: Int64 = 0

    package init(name: [UInt8], kind: Kind, attributes: EntryAttributes, stamp: FileStamp, note: String? = nil) {
        self.name = name
        self.kind = kind
        self.attributes = attributes
        self.stamp = stamp
        self.note = note
    }
}
