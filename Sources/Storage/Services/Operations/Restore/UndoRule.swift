import QuloudCore

/// Whether a plain `restore --overwrite` keeps what it replaces. It must not fail where replacing alone would work.
package enum UndoRule {
    /// Why the replaced files do not fit; nil if they do. They may take half of the space that the restore leaves, so
    /// that a script which restores every night does not fill a disk with them.
    package static func lackOfSpace(replacing bytes: Int64, on disks: [RestoreChangesReport.Disk]) -> String? {
        for disk in disks {
            let kept = min(bytes, disk.neededBytes)
            guard kept > 0, disk.neededBytes + kept > disk.freeBytes else { continue }
            return
                "\(disk.mount) has \(Wording.bytes(disk.freeBytes)) free, which is too little to keep the replaced files"
        }
        return nil
    }
}
