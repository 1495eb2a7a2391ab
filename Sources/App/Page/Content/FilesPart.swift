import QuloudCore
import QuloudPresentation
import QuloudServices

/// A folder of a snapshot, with ways into it, out of it, and to other snapshots.
struct FilesPart {
    /// Newest first.
    let snapshots: [SnapshotReport]
    let snapshot: SnapshotReport
    /// nil for what was backed up as a whole.
    let folder: RawText?
    let entries: [EntryReport]
    let hasMore: Bool
    let time: TimeText

    var html: HTML {
        """
        <div class="tools">
        <form data-from="/files"><label for="snapshot">Snapshot</label>
        <select id="snapshot" name="snapshot" data-now>\(snapshots.map(option))</select></form>
        \(SearchPart.form(""))
        </div>
        <nav aria-label="Folder"><ol class="way">\(way)</ol></nav>
        \(EntryTable(entries: entries, time: time, snapshot: snapshot.id).html)
        \(more)\(EntryTable.restoreDialog)
        """
    }

    private func option(_ one: SnapshotReport) -> HTML {
        let isChosen: HTML = one.id == snapshot.id ? " selected" : ""
        let name = [one.set, one.label].filter { !$0.isEmpty }.joined(separator: ", ")
        let text =
            time.date(one.createdAt) + (name.isEmpty ? "" : " – \(name)") + " – \(HumanText.count(one.files, "file"))"
        return "<option value=\"\(one.id)\"\(isChosen)>\(text)</option>"
    }

    /// From what was backed up down to this folder.
    private var way: [HTML] {
        let top: HTML = "<li>\(link(nil, "All folders"))</li>"
        guard let folder else { return [top] }
        let root = snapshot.roots.filter { SystemPath(folder.bytes).isAt(orBelow: $0.bytes) }.max {
            $0.bytes.count < $1.bytes.count
        }
        guard let root else { return [top] }
        let name = RawText(bytes: root.bytes.split(separator: UInt8(ascii: "/")).last ?? [UInt8(ascii: "/")])
        var steps: [HTML] = [top, "<li title=\"\(root.text)\">\(link(root, name.text))</li>"]
        var path = root.bytes
        for part in folder.bytes.dropFirst(root.bytes.count).split(separator: UInt8(ascii: "/")) {
            path += [UInt8(ascii: "/")] + part
            steps.append("<li>\(link(RawText(bytes: path), RawText(bytes: part).text))</li>")
        }
        return steps
    }

    private func link(_ path: RawText?, _ text: String) -> HTML {
        "<a href=\"#files\" data-from=\"\(EntryTable.address(path, in: snapshot.id))\">\(text)</a>"
    }

    private var more: HTML? {
        guard hasMore, let last = entries.last else { return nil }
        let address = EntryTable.address(folder, in: snapshot.id) + "&after=" + PercentText.text(last.path.bytes)
        return "<p><a href=\"#files\" data-from=\"\(address)\">Next page</a></p>"
    }
}

/// What was found in all snapshots.
struct SearchPart {
    let pattern: String
    let entries: [EntryReport]
    let found: Int
    let searched: Int
    let time: TimeText

    static func form(_ pattern: String) -> HTML {
        """
        <form data-from="/search" role="search"><label for="pattern">Search all snapshots</label>
        <input id="pattern" name="for" type="search" value="\(pattern)" placeholder="beach*" required autocomplete="off">
        <button>Search</button></form>
        """
    }

    var html: HTML {
        let some = found > entries.count ? "; showing the first \(entries.count)" : ""
        return """
            <div class="tools"><p><a href="#files" data-from="/files">Back to folders</a></p>\(Self.form(pattern))</div>
            <p role="status">\(HumanText.count(found, "match", "matches")) in \(HumanText.count(searched, "snapshot"))\(some).</p>
            \(EntryTable(entries: entries, time: time, snapshot: nil).html)\(EntryTable.restoreDialog)
            """
    }
}

/// Files and folders, each with what can be done with it.
struct EntryTable {
    let entries: [EntryReport]
    let time: TimeText
    /// nil where each entry says which one has it.
    let snapshot: String?

    var html: HTML {
        guard !entries.isEmpty else { return "<p class=\"quiet\">No files.</p>" }
        return """
            <table class="entries"><thead><tr><th scope="col">Name</th><th scope="col">Size</th><th scope="col">Modified</th>
            <th scope="col"><span class="spoken">Actions</span></th></tr></thead><tbody>\(entries.map(row))</tbody></table>
            """
    }

    private func row(_ entry: EntryReport) -> HTML {
        let id = snapshot ?? entry.lastSnapshot ?? ""
        let name = snapshot == nil ? entry.path.text : Self.name(entry.path)
        let path = PercentText.text(entry.path.bytes)
        let isFolder = entry.kind == .directory
        let shown: HTML =
            isFolder ? "<a href=\"#files\" data-from=\"\(Self.address(entry.path, in: id))\">\(name)/</a>" : "\(name)"
        let size = entry.kind == .file ? HumanText.bytes(Int(entry.size)) : ""
        let download: HTML? =
            isFolder || entry.kind == .file || entry.kind == .hardLink
            ? """
            <button data-download="\(path)" data-snapshot="\(id)" aria-label="Download \(name)">Download</button>
            """ : nil
        return """
            <tr class="\(entry.kind.rawValue)"><td>\(shown)</td><td>\(size)</td><td>\(time.date(entry.modified))</td>
            <td>\(download)<button data-restore="\(path)" data-snapshot="\(id)" data-name="\(name)" \
            aria-label="Restore \(name)">Restore</button></td></tr>
            """
    }

    static let restoreDialog: HTML = """
        <dialog id="restore" aria-labelledby="restore-title"><form method="dialog"><h3 id="restore-title">Restore</h3>
        <p><b id="restore-name"></b> will be restored with its full path under a folder on the node's machine. \
        Existing files are not overwritten.</p>
        <label for="target">Target folder</label>
        <input id="target" name="target" placeholder="/srv/restored" required pattern="/.*" autocomplete="off">
        <p class="actions"><button value="restore">Restore</button>
        <button value="" formnovalidate class="plain">Cancel</button></p></form></dialog>
        """

    static func address(_ path: RawText?, in snapshot: String) -> String {
        "/files?snapshot=\(snapshot)" + (path.map { "&path=" + PercentText.text($0.bytes) } ?? "")
    }

    private static func name(_ path: RawText) -> String {
        RawText(bytes: path.bytes.split(separator: UInt8(ascii: "/")).last ?? []).text
    }
}
