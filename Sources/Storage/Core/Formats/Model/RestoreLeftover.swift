/// Names of what a restore works at. One that is killed may leave them: the next restore uses or removes them, and no backup
/// takes them for anybody's data.
package enum RestoreLeftover {
    package static let prefix = Array(".quloud-restore-".utf8)
    /// Then comes the name of the file that it is a part of.
    package static let partPrefix = Array(".quloud-part-".utf8)

    /// The mode of a file that a restore is still writing.
    package static let unfinishedMode: UInt16 = 0o1600

    /// Whether a restore could have chosen this name.
    package static func isOne(_ name: [UInt8]) -> Bool { isTemporary(name) || name.starts(with: partPrefix) }

    /// A prefix alone is no evidence, since users choose names too: the random digits or the mode must be there as well.
    package static func isOne(_ name: [UInt8], isFile: Bool, mode: UInt16) -> Bool {
        isTemporary(name) || (name.starts(with: partPrefix) && isFile && mode == unfinishedMode)
    }

    package static func includes(_ entry: SourceEntry) -> Bool {
        isOne(entry.name, isFile: entry.kind == .file, mode: entry.attributes.mode)
    }

    /// The folder with replaced files and btrfs snapshots. Users other than root add their number.
    package static let asideName = Array(".quloud-aside".utf8)

    package static func isAside(_ entry: SourceEntry) -> Bool {
        entry.kind == .directory && entry.attributes.mode & 0o777 == 0o700 && entry.name.starts(with: asideName)
            && entry.name.dropFirst(asideName.count).allSatisfy("-0123456789".utf8.contains)
    }

    /// In any letter case, because some file systems ignore it.
    package static func isReserved(_ name: ArraySlice<UInt8>) -> Bool {
        guard name.first == UInt8(ascii: ".") else { return false }
        let folded = NameFolding.caseless(name)
        return [prefix, partPrefix, asideName].contains { folded.starts(with: $0) }
    }

    private static func isTemporary(_ name: [UInt8]) -> Bool {
        name.count == prefix.count + 16 && name.starts(with: prefix)
            && name.suffix(16).allSatisfy("0123456789abcdef".utf8.contains)
    }
}
