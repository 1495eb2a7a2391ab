import Glibc
import QuloudCore
import QuloudSystem

/// A folder beside the place of a file, open to its owner alone.
package final class FileRestoreScratch: RestoreScratch {
    package let tree: any RestoreTree
    private let folder: RestoreFolder
    private let name: [UInt8]
    private let scratch: (name: [UInt8], path: SystemPath)
    private let pool = BlockingPool(label: "quloud.scratch", width: 1)

    /// A few blocking calls.
    /// - Parameters:
    ///   - target: where the file is to lie; its folder is made where it is missing.
    ///   - overwrite: what lies there is replaced.
    package init(for target: SystemPath, overwrite: Bool) throws(TreeError) {
        let (parent, name) = target.parentAndName
        folder = try TreeError.catching { () throws(Errno) in try RestoreFolder(parent, overwrite: overwrite) }
        try folder.refuseTaken(name, in: folder.root)
        self.name = name
        let own = RestoreNames.temporary()
        scratch = (own, parent + [UInt8(ascii: "/")] + own)
        tree = try FileRestoreTree(root: scratch.path, overwrite: false)
    }

    deinit { try? folder.root.removeTree(scratch.name) }

    package func place(of path: TreePath) -> SystemPath { scratch.path.appending(path) }

    package func publish(_ path: TreePath) async throws(TreeError) -> [String] {
        try await pool.run { [folder, name, scratch] () throws(TreeError) in
            let temporary = RestoreNames.temporary()
            try TreeError.catching { () throws(Errno) in
                let directory = try FileDescriptor.open(scratch.path.appending(path.parent), O_RDONLY | O_DIRECTORY)
                try directory.rename(Array(path.name), in: directory, to: temporary)
                try folder.root.rename(temporary, in: directory, to: temporary)
            }
            let logs = folder.logs(of: name, in: folder.root)
            try folder.publish(temporary, as: name, in: folder.root)
            let notes = folder.setAside(logs, in: folder.root)
            try? folder.root.sync()
            return notes
        }
    }
}
