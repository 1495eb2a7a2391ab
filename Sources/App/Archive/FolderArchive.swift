import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudSystem

/// Turns the pages of a folder's contents into the members of an archive.
struct FolderArchive {
    private let stream: ArchiveStream
    /// The name that all members begin with; empty for the root, which is not a member itself.
    private var name: [UInt8]
    /// For files whose first name lies outside the folder: the member that holds their content.
    private var standIns: [TreePath: [UInt8]] = [:]
    /// Whether the last entry is a member with content.
    private(set) var wantsContent = false
    /// Entries that the format cannot represent.
    private(set) var omitted = 0
    private var firstOmitted: [String] = []
    /// Entries that a zip archive has under another name.
    private var renamed = 0
    private var firstRenamed: [String] = []

    init(_ format: ArchiveFormat, named name: [UInt8]) throws(Errno) {
        (stream, self.name) = (try ArchiveStream(format), name)
    }

    /// What follows belongs to another file or folder.
    mutating func begin(named name: [UInt8]) { (self.name, standIns) = (name, [:]) }

    mutating func add(_ page: ContentsPage, of dump: SnapshotDump, _ take: SnapshotDump.Take) async throws {
        for item in page.items {
            switch item {
            case .entry(let status):
                try await skipHole(upTo: nil, take)
                try add(status, below: page.top)
                // A page has no content for a file's further names, and a zip archive has no hard links.
                guard wantsContent, status.entry.original.map(page.top.contains) == true else { continue }
                try await repeatContent(of: status.entry, below: page.top, from: dump, take)
            case .data(let offset, let bytes):
                guard wantsContent else { continue }
                try await skipHole(upTo: offset, take)
                try stream.write(bytes, at: offset)
            }
        }
        try await take(stream.take())
    }

    func finish(_ take: SnapshotDump.Take) async throws {
        try await skipHole(upTo: nil, take)
        if stream.format == .zip, omitted > 0 {
            let text = "A zip archive cannot hold pipes, sockets or devices. This one lacks \(omitted), such as:"
            try stream.add(([text] + firstOmitted + [""]).joined(separator: "\r\n"), named: "quloud-left-out.txt")
        }
        if renamed > 0 {
            let text = "Desktops would misread some names. This archive spells \(renamed) with %XX for a byte, such as:"
            try stream.add(([text] + firstRenamed + [""]).joined(separator: "\r\n"), named: "quloud-renamed.txt")
        }
        try stream.finish()
        try await take(stream.take())
    }

    /// For a reader that never learns of the error, behind a pipe or a proxy.
    func breakOff(_ take: SnapshotDump.Take) async {
        try? stream.breakOff()
        try? await take(stream.take())
    }

    private func repeatContent(
        of entry: SnapshotEntry, below top: TreePath, from dump: SnapshotDump, _ take: SnapshotDump.Take
    ) async throws {
        let inner = entry.path.bytes.dropFirst(top.bytes.count).drop { $0 == UInt8(ascii: "/") }
        let path = SystemPath.normalised(dump.top.path.bytes + [UInt8(ascii: "/")] + inner)
        var offset: Int64 = 0
        try await dump.write(0..<entry.size, of: RawText(bytes: path)) { [stream] bytes in
            try stream.write(bytes[...], at: offset)
            offset += Int64(bytes.count)
            try await take(stream.take())
        }
    }

    private func skipHole(upTo offset: Int64?, _ take: SnapshotDump.Take) async throws {
        while try stream.advance(towards: offset) { try await take(stream.take()) }
    }

    private mutating func add(_ status: EntryStatus, below top: TreePath) throws(Errno) {
        let entry = status.entry
        let member = member(entry.path, below: top)
        wantsContent = false
        if case .special(let special) = entry.kind, special == .socket || stream.format == .zip {
            omitted += 1
            if omitted <= 100 { firstOmitted.append(PathText.text(member)) }
            return
        }
        if stream.format == .zip { noteSpelling(of: member) }
        var link: [UInt8]?
        if stream.format == .tar, let original = entry.original {
            link = top.contains(original) ? self.member(original, below: top) : standIns[original]
            if link == nil { standIns[original] = member }
        }
        try stream.begin(status, named: member, linkedTo: link)
        wantsContent = entry.kind == .file && link == nil
    }

    private mutating func noteSpelling(of member: [UInt8]) {
        let spelled = ZipName.path(member)
        guard spelled != member else { return }
        renamed += 1
        if renamed <= 100 { firstRenamed.append(PathText.text(spelled)) }
    }

    private func member(_ path: TreePath, below top: TreePath) -> [UInt8] {
        guard top == .base else { return name + path.bytes.dropFirst(top.bytes.count) }
        return name.isEmpty ? path.bytes : name + [UInt8(ascii: "/")] + path.bytes
    }
}
