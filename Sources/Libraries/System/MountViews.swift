/// The other names that bind mounts give a place. Touches no file system but /proc.
package struct MountViews: Sendable {
    package struct View: Sendable, Equatable {
        package let path: [UInt8]
        /// What it shows, from the place that was asked about: "/a/b", or empty for all of it.
        package let part: [UInt8]
    }

    private struct Mount {
        let device: ArraySlice<UInt8>
        /// The folder of the file system that is mounted. Like `folder`, it is empty for `/`.
        let root: [UInt8]
        let folder: [UInt8]
        let type: String
    }

    private static let slash = UInt8(ascii: "/")
    private static let remoteTypes: Set = [
        "nfs", "nfs4", "cifs", "smb3", "autofs", "ceph", "afs", "9p", "fuse.sshfs", "fuse.rclone", "fuse.glusterfs",
    ]

    private let mounts: [Mount]

    package init() { self.init(mountInfo: MountTable.content(of: "/proc/self/mountinfo")) }

    package init(mountInfo: [UInt8]) {
        mounts = mountInfo.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let fields = line.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
            guard let dash = fields.dropFirst(6).firstIndex(of: [UInt8(ascii: "-")]), dash + 1 < fields.count else {
                return nil
            }
            let paths = fields[3...4].map { $0 == [Self.slash] ? [] : MountTable.plain($0) }
            let type = String(decoding: fields[dash + 1], as: UTF8.self)
            return Mount(device: fields[2], root: paths[0], folder: paths[1], type: type)
        }
    }

    /// Whether a look at the path asks a server, which may never answer.
    package func isRemote(_ path: [UInt8]) -> Bool {
        position(holding: path).map { Self.remoteTypes.contains(mounts[$0].type) } ?? false
    }

    /// Where else the place, or a part of it, can be reached.
    /// - Parameter path: absolute, and free of links.
    package func views(of path: [UInt8]) -> [View] {
        guard let holder = position(holding: path).map({ mounts[$0] }) else { return [] }
        let inner = holder.root + path.dropFirst(holder.folder.count)
        return mounts.indices.compactMap { index in
            let mount = mounts[index]
            guard mount.device == holder.device else { return nil }
            let isWhole = Self.folder(mount.root, contains: inner)
            guard isWhole || Self.folder(inner, contains: mount.root) else { return nil }
            let view = View(
                path: mount.folder + inner.dropFirst(mount.root.count), part: Array(mount.root.dropFirst(inner.count)))
            // Another mount may cover it.
            return view.path != path && position(holding: view.path) == index ? view : nil
        }
    }

    /// Where else all of the place can be reached.
    package func otherNames(of path: [UInt8]) -> [[UInt8]] { views(of: path).filter(\.part.isEmpty).map(\.path) }

    /// Of mounts on one folder, the last is on top.
    private func position(holding path: [UInt8]) -> Int? {
        let holding = mounts.indices.filter { Self.folder(mounts[$0].folder, contains: path) }
        return holding.max { (mounts[$0].folder.count, $0) < (mounts[$1].folder.count, $1) }
    }

    private static func folder(_ folder: [UInt8], contains path: [UInt8]) -> Bool {
        path.starts(with: folder) && (path.count == folder.count || path[folder.count] == slash)
    }
}
