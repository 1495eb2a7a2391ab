import QuloudCore

/// Recognises this node's own directories, which hold its keys and catalog, by whatever path they are reached.
///
/// A bind mount shows a directory with its device and inode. A view through FUSE or a network share has numbers of its
/// own, and is recognised by what it contains.
struct OwnData: Sendable {
    private struct Folder {
        let path: SystemPath
        let identity: FileIdentity
        let names: Set<[UInt8]>
    }

    /// Larger than a key file and smaller than any database, whose locks this process would lose by closing it.
    private static let sampleSizeMax: Int64 = 500

    private var folders: [Folder] = []
    /// Known by their paths alone.
    private var stalled: [SystemPath] = []

    init() {}

    init(of task: BackupTask, in tree: any SourceTree) async {
        stalled = task.ownStalled
        for path in task.own where !stalled.contains(path) {
            guard let entry = try? await tree.entry(at: path) else { continue }
            let names = (try? await tree.names(in: path))?.names.map(\.bytes) ?? []
            folders.append(Folder(path: path, identity: entry.stamp.identity, names: Set(names)))
        }
    }

    func contains(_ entry: SourceEntry) -> Bool {
        entry.kind == .directory && folders.contains { $0.identity == entry.stamp.identity }
    }

    /// Whether a view could show own data under this name.
    func mayInclude(_ name: [UInt8]) -> Bool { folders.contains { $0.names.contains(name) } }

    /// The names in `directory` that are own data seen through a view. A union such as mergerfs may show a user's files
    /// beside them, so the directory is not excluded as a whole.
    func names(
        among listed: NameList, in directory: SystemPath, of tree: any SourceTree
    ) async -> Set<[UInt8]> {
        var own = Set(stalled.filter { TreeWalk.parent(of: $0) == directory }.map(TreeWalk.name))
        for folder in folders where listed.count > folder.names.count / 2 {
            let shared = Array(listed.lazy.map(\.bytes).filter(folder.names.contains))
            guard shared.count > folder.names.count / 2, await isView(directory, of: folder, shared, in: tree) else {
                continue
            }
            let current = (try? await tree.names(in: folder.path))?.names.map(\.bytes) ?? []
            own.formUnion(folder.names.union(current).intersection(listed.lazy.map(\.bytes)))
        }
        return own
    }

    /// Whether one of the small files is the very same in both places.
    private func isView(
        _ directory: SystemPath, of folder: Folder, _ names: [[UInt8]], in tree: any SourceTree
    ) async -> Bool {
        guard let seen = try? await tree.entries(names, in: directory),
            let originals = try? await tree.entries(names, in: folder.path)
        else { return false }
        for case (.success(let seen), .success(let original)) in zip(seen, originals) {
            guard Self.mayBeView(seen, of: original),
                case .success(let content)? = await tree.read([seen], in: directory).first,
                case .success(content)? = await tree.read([original], in: folder.path).first
            else { continue }
            return true
        }
        return false
    }

    /// A copy is the user's to back up: it has a change time of its own. Some views round times to seconds, or report
    /// the modification time for both.
    static func mayBeView(_ seen: SourceEntry, of original: SourceEntry) -> Bool {
        let (view, own) = (seen.stamp, original.stamp)
        guard seen.kind == .file, original.kind == .file, view.device != own.device, view.size == own.size,
            (1...sampleSizeMax).contains(own.size), view.modifiedSeconds == own.modifiedSeconds
        else { return false }
        let times = [(own.changedSeconds, own.changedNanoseconds), (own.modifiedSeconds, own.modifiedNanoseconds)]
        return times.contains { seconds, nanoseconds in
            view.changedSeconds == seconds && [0, nanoseconds / 100].contains(view.changedNanoseconds / 100)
        }
    }
}
