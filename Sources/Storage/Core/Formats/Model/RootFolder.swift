/// A folder that only root can add to. Root may run whatever appears in it, so the restore helper adds little.
package enum RootFolder: Sendable {
    /// A new disk, which has nothing to protect yet. It is restored to like a new folder.
    case blank
    /// It takes new folders, as /srv must after a loss.
    case container
    /// It takes nothing, because root's files could load what lies beside them.
    case withFiles

    /// - Parameter isAllowed: root has named it as a folder to restore to.
    package init(names: [[UInt8]], hasFilesOfRoot: Bool, isMountPoint: Bool, isAllowed: Bool) {
        if isMountPoint,
            names.allSatisfy({ $0.elementsEqual("lost+found".utf8) || RestoreLeftover.isReserved($0[...]) })
        {
            self = .blank
        } else {
            // The top of a disk has such files of root's as its quotas.
            self = hasFilesOfRoot && !isMountPoint && !isAllowed ? .withFiles : .container
        }
    }

    /// Why an entry may not be added, replaced or removed there; nil if it may.
    package func refusal(isFolder: Bool) -> String? {
        switch self {
        case .blank: nil
        case .container: isFolder ? nil : "is in a folder that only root may write to"
        case .withFiles: "is in a folder with root's files"
        }
    }
}
