import Glibc
import QuloudCore
import QuloudSystem

extension HelperWriter {
    /// Who owns a folder until it is finished.
    private var interimOwner: UInt32 { ground.fence?.standIn ?? geteuid() }

    func makeDirectory(_ path: TreePath, isReset: Bool) throws(TreeError) -> DirectoryOrigin {
        guard path != .base else { return .found }
        // Passing through a folder needs no permission.
        let (parent, passed) = try ground.folder.place(path)
        if let old = try ground.status(of: passed, in: parent) {
            try ground.folder.refuseOther(passed, in: parent)
            if old.kind == .directory {
                let isUnfinished =
                    ground.fence == nil
                    ? FileRestoreTree.isUnfinished(folder: old)
                    : old.permissions == FileRestoreTree.unfinished && old.user == interimOwner
                if isReset, !isUnfinished { try openToOwner(path, old) }
                return isUnfinished ? .unfinished : .found
            }
            guard overwrites, isReset else { throw .taken }
            try mover.setAside(path)
        }
        let (directory, name) = try ground.place(path, isFolder: true)
        try TreeError.catching { () throws(Errno) in
            try journal.add(.madeFolder(RawText(absolute: path)))
            try ground.makeFolder(name, in: directory) { (made) throws(Errno) in
                let status = try made.status()
                newFolders.insert([status.device, status.inode])
                try? made.setOwner(user: interimOwner, group: nil)
                try? made.setPermissions(FileRestoreTree.unfinished)
            }
        }
        return .made
    }

    /// A user other than root cannot change a read-only folder, even their own. It gets its mode when it is finished.
    private func openToOwner(_ path: TreePath, _ old: FileStatus) throws(TreeError) {
        guard ground.state.keeper != 0, old.user == geteuid(), old.permissions & 0o700 != 0o700 else { return }
        let directory = try ground.folder.directory(path)
        let attributes = HelperAttributes(try ground.attributes(of: directory))
        try TreeError.catching { () throws(Errno) in
            try journal.add(.changedFolder(RawText(absolute: path), attributes))
            try directory.setPermissions(old.permissions | 0o700)
        }
    }

    /// - Parameter isReturn: they are those of the journal, so root may get its folder back.
    func finishDirectory(_ path: TreePath, _ saved: EntryAttributes?, isReturn: Bool = false) throws(TreeError)
        -> [String]
    {
        let directory = try ground.folder.directory(path)
        let status = try TreeError.catching { () throws(Errno) in try directory.status() }
        let isNew = newFolders.remove([status.device, status.inode]) != nil
        if !isNew, ground.fence?.refusal(of: path) == nil { _ = ground.folder.clean(directory, at: path) }
        guard let saved else { return [] }
        let old = try ground.attributes(of: directory)
        guard !old.differences(from: saved).isEmpty else { return [] }
        var untimed = saved
        (untimed.modifiedSeconds, untimed.modifiedNanoseconds) = (old.modifiedSeconds, old.modifiedNanoseconds)
        let changesRights = !old.differences(from: untimed).isEmpty
        if let reason = ground.fence?.refusal(of: path) {
            return changesRights ? [ground.refusal(reason).description] : []
        }
        var (attributes, notes) = try permitted(saved, for: .directory, in: ground.reach(path).directory)
        if let fence = ground.fence {
            if try ground.isOfRoot(directory) {
                guard !changesRights else { return [ground.note(refusing: "the owner and mode of root's folder")] }
                // Only the time is set.
                attributes = old
                (attributes.modifiedSeconds, attributes.modifiedNanoseconds) = (
                    saved.modifiedSeconds, saved.modifiedNanoseconds
                )
            }
            if attributes.user == 0, old.user != 0, !isReturn {
                attributes.user = fence.standIn
                notes.append(ground.note(refusing: "root as its owner"))
            }
            if fence.passesWritingOn(attributes), !fence.passesWritingOn(old) {
                attributes.xattrs.removeAll { $0.name == ExtendedAttribute.defaultAccessControl }
                attributes.xattrs += old.xattrs.filter { $0.name == ExtendedAttribute.defaultAccessControl }
                notes.append(ground.note(refusing: "its default ACL, which would let the node delete later files"))
            }
            let opens =
                fence.isOpen(attributes) && !fence.isOpen(old)
                || fence.passesGroupOn(attributes) && !fence.passesGroupOn(old)
                || fence.passesWritingOn(attributes) && !fence.passesWritingOn(old)
            if !isNew, opens, try hasEntries(directory) {
                return [ground.note(refusing: "its owner and mode, which would let the node delete the files in it")]
            }
        }
        if !isNew {
            try TreeError.catching { () throws(Errno) in
                try journal.add(.changedFolder(RawText(absolute: path), HelperAttributes(old)), isMinor: !changesRights)
            }
        }
        return notes + AttributeWriter.apply(attributes, to: .open(directory))
    }

    private func hasEntries(_ directory: FileDescriptor) throws(TreeError) -> Bool {
        try TreeError.catching { () throws(Errno) in try !directory.names().isEmpty }
    }
}
