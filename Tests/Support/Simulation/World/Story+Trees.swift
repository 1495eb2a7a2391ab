import QuloudCore
import QuloudOwner
import QuloudTestKit

/// What goes wrong with the folders that are backed up.
enum TreeTrouble: Sendable {
    /// The entry is listed, and cannot be looked at.
    case broken(String)
    /// It can be looked at, and not be read.
    case denied(String)
    /// The same, from the moment on at which its folder was looked at.
    case deniedMidway(String)
    /// What is in the folder is hidden by an empty file system.
    case covered(String)
    /// A number of an inode belongs to another file than at the last backup.
    case reused
    /// The same within one walk.
    case swapped

    static let names = [
        "tree: entry cannot be looked at", "tree: entry cannot be read", "tree: reading fails midway",
        "tree: folder under an empty mount", "tree: inode reused", "tree: inode reused during the walk",
    ]

    var name: String {
        switch self {
        case .broken: Self.names[0]
        case .denied: Self.names[1]
        case .deniedMidway: Self.names[2]
        case .covered: Self.names[3]
        case .reused: Self.names[4]
        case .swapped: Self.names[5]
        }
    }

    /// What cannot be read, relative to `/`.
    var path: String? {
        switch self {
        case .broken(let path), .denied(let path), .deniedMidway(let path): String(path.dropFirst())
        case .covered, .reused, .swapped: nil
        }
    }
}

extension Story {
    /// One thing goes wrong with the tree, a backup is made of it, and all is well again. What was saved before stays saved,
    /// what cannot be had is named, and nothing is taken for something else.
    func treeTrouble() async {
        guard !needsRecovery else { return }
        let (kind, index) = world.trees { draw in (draw.index(6), draw.int(0...1000)) }
        guard let path = files.somePath({ index % $0 }) else { return }
        let trouble: TreeTrouble =
            switch kind {
            case 0: .broken(path)
            case 1: .denied(path)
            case 2: .deniedMidway(path)
            case 3: .covered(Files.folder)
            case 4: .reused
            default: .swapped
            }
        world.tally.fault(trouble.name)
        world.log("\(trouble)")
        let tree = files.tree
        let isOver = Done()
        switch trouble {
        case .broken(let path): tree.breakEntry(path)
        case .denied(let path): tree.deny(path)
        case .deniedMidway(let path):
            tree.afterLook { folder in
                if !isOver.isSet, path.hasPrefix(folder + "/") { tree.deny(path) }
            }
        case .covered(let path): tree.cover(path, device: 7)
        case .reused: files.reuseInode()
        case .swapped:
            let swap = files.prepareSwap()
            let last = "/home/\(Files.name)"
            tree.beforeRead { path, _ in
                guard !isOver.isSet, path.hasPrefix(last) else { return }
                isOver.set()
                swap()
            }
        }
        let done = await backup(owner, despite: trouble)
        isOver.set()
        // The hooks refer to the tree that keeps them.
        tree.afterLook { _ in }
        tree.beforeRead { _, _ in }
        if let path = trouble.path { tree.mend("/" + path) }
        if case .covered(let path) = trouble { tree.uncover(path) }
        if let done, world.trees({ $0.chance(0.5) }) { await restore(done.snapshot) }
    }

    /// Leaves some bundles mostly dead, so that the last of these backups, or a later one, moves their survivors.
    func ageBundles() async {
        for numbers in [Array(0..<24), (0..<16).filter { $0 % 4 != 0 }, []] {
            guard !needsRecovery else { return }
            files.writeNotes(numbers)
            await backup(owner)
        }
    }

    /// What can never be saved is named and counted; and one thing that goes wrong is one problem.
    func check(_ done: BackupResult, _ notes: Notes, despite trouble: TreeTrouble) {
        guard case .broken(let path) = trouble else { return }
        // A folder that held most of the files also leaves its root shrunken, which is a problem of its own.
        let shrunken = notes.count(of: .backupDoubtful, about: "/home")
        if !notes.name(path) || !(1...1 + min(shrunken, 1)).contains(done.progress.problems) {
            world.oracle.violate(
                .restoreExact, "\(path) cannot be looked at, and \(done.progress.problems) problems are told")
        }
    }
}
