import Glibc
import QuloudCore
import QuloudSystem

extension HelperWriter {
    /// Journals which of the coming entries are missing, so that one sync covers the addition of them all.
    func expect(_ entries: [RestoreJournal.Expected]) throws(TreeError) {
        var missing: [RestoreJournal.Expected] = []
        var folders: Set<TreePath> = []
        var last: (path: TreePath, directory: FileDescriptor?)?
        for entry in entries {
            let path = try entry.path.absolutePath()
            guard path != .base, ground.fence?.refusal(of: path) == nil else { continue }
            if last?.path != path.parent { last = (path.parent, try? ground.folder.directory(path.parent)) }
            if let directory = last?.directory {
                guard Self.lacks(Array(path.name), in: directory) else { continue }
            } else {
                // An undo removes the entry before its folder only if the journal has the folder first.
                guard folders.contains(path.parent) || journal.expects(RawText(absolute: path.parent)) else { continue }
            }
            missing.append(entry)
            if entry.isFolder { folders.insert(path) }
        }
        try TreeError.catching { () throws(Errno) in try journal.expect(missing) }
    }

    private static func lacks(_ name: [UInt8], in directory: FileDescriptor) -> Bool {
        do throws(Errno) {
            _ = try directory.status(of: name)
            return false
        } catch {
            return error.code == ENOENT
        }
    }
}
