import QuloudCore
import QuloudOwner
import QuloudSystem

/// Turns the pages of a folder's contents into the members of a tar archive.
struct FolderArchive {
    private let tar: TarStream
    /// The name that all members begin with; empty for the root, which is not a member itself.
    private var name: [UInt8]
    /// For files whose first name lies outside the folder: the member that holds their content.
    private var standIns: [TreePath: [UInt8]] = [:]
    /// Whether the last entry is a member with content.
    private(set) var wantsContent = false
    /// Sockets that were left out.
    private(set) var sockets = 0

    init(named name: [UInt8]) throws(Errno) { (tar, self.name) = (try TarStream(), name) }

    /// What follows belongs to another file or folder.
    mutating func begin(named name: [UInt8]) { (self.name, standIns) = (name, [:]) }

    mutating func add(_ page: ContentsPage) throws(Errno) {
        for item in page.items {
            switch item {
            case .entry(let status): try add(status, below: page.top)
            case .data(let offset, let bytes): if wantsContent { try tar.write(bytes, at: offset) }
            }
        }
    }

    func finish() throws(Errno) { try tar.finish() }

    /// What was written since the last call.
    func take() -> [UInt8] { tar.take() }

    private mutating func add(_ status: EntryStatus, below top: TreePath) throws(Errno) {
        let entry = status.entry
        wantsContent = false
        guard entry.kind != .special(.socket) else {
            sockets += 1
            return
        }
        let member = member(entry.path, below: top)
        var link: [UInt8]?
        if let original = entry.original {
            link = top.contains(original) ? self.member(original, below: top) : standIns[original]
            if link == nil { standIns[original] = member }
        }
        try tar.begin(status, named: member, linkedTo: link)
        wantsContent = entry.kind == .file && link == nil
    }

    private func member(_ path: TreePath, below top: TreePath) -> [UInt8] {
        guard top == .base else { return name + path.bytes.dropFirst(top.bytes.count) }
        return name.isEmpty ? path.bytes : name + [UInt8(ascii: "/")] + path.bytes
    }
}
