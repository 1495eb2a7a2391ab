import Glibc
import QuloudCore
import QuloudSystem

/// Takes a restore back, by its journal. It is a restore itself: what it removes is kept aside, too.
struct RestoreUndo {
    private let ground: HelperGround
    private let writer: HelperWriter
    private var record: UndoableRestore
    private var report = UndoReport()
    /// SQLite's logs return last, and only to the database that they belong to.
    private var logs: [RestoreJournal.Step] = []
    /// Files that have changed since the restore.
    private var staying: Set<TreePath> = []
    private var hasReachedLogs = false
    /// The steps are the journal's, and not inferred from what lies aside.
    private var isJournalled = true
    /// Entries that the journal names, and that are still aside.
    private var waiting: Set<TreePath> = []

    private var wasInterrupted: Bool { record.written == nil }

    private static let reasonsMax = 100

    static func run(_ id: String, on ground: HelperGround) throws(TreeError) -> UndoReport {
        let record = try ground.state.restore(id)
        guard !record.isUndone else { throw TreeError(.exists, "that restore has already been undone") }
        let journal: FileDescriptor

        do throws(Errno) { journal = try ground.state.lock("\(record.id).journal") } catch {
            throw error.code == EWOULDBLOCK ? TreeError(.failed, "that restore is still running") : TreeError(error)
        }
        let tops = try TreeError.catching { () throws(Errno) in try RestoreJournal.tops(in: journal) }
        ground.tops = (tops ?? []) + record.asideFolders.compactMap { (try? $0.absolutePath())?.parent.parent }
        let writer = try HelperWriter(ground, title: "Undo of: \(record.title)", overwrites: true, isUndo: true)
        defer { writer.close() }
        var undo = RestoreUndo(ground: ground, writer: writer, record: record)
        let times = try FolderTimes(journal, of: record, on: ground)
        try RestoreJournal.readBackwards(journal) { undo.takeBack($0) }
        undo.isJournalled = false
        for position in record.asideFolders.indices { undo.takeBackUnrecorded(below: .base, from: position) }
        if undo.wasInterrupted, tops == nil { undo.report.wasInterrupted = true }
        undo.hasReachedLogs = true
        for step in undo.logs { undo.takeBack(step) }
        times.bringBack()
        try writer.sync()
        undo.record.isUndone = undo.report.problems == 0
        try TreeError.catching { [undone = undo.record] () throws(Errno) in try ground.state.save(undone) }
        return undo.report
    }

    private mutating func takeBack(_ step: RestoreJournal.Step) {
        let text: RawText
        switch step {
        case .made(let path, _, _, _, _), .madeFolder(let path), .setAside(let path, _, _), .removedFolder(let path, _),
            .changedFolder(let path, _), .beganPart(let path):
            text = path
        case .began, .enteredFolder: return
        case .expected(let entries): return takeBack(unrecorded: wasInterrupted ? entries : [])
        }
        do throws(TreeError) { try takeBack(step, at: try text.absolutePath()) } catch { note(error, about: text) }
    }

    /// Removes the entries whose own steps a power cut has lost. The others are gone by now, or have been reported.
    private mutating func takeBack(unrecorded entries: [RestoreJournal.Expected]) {
        var cleaned: Set<TreePath> = []
        for entry in entries.reversed() {
            do throws(TreeError) {
                let path = try entry.path.absolutePath()
                if cleaned.insert(path.parent).inserted { removeLeftovers(in: path.parent) }
                try takeBack(unrecorded: entry, at: path)
            } catch {
                note(error, about: entry.path)
            }
        }
    }

    private mutating func takeBack(unrecorded entry: RestoreJournal.Expected, at path: TreePath) throws(TreeError) {
        guard !staying.contains(path), let now = try? present(path) else { return }
        if entry.isFolder { return try takeBack(.madeFolder(entry.path), at: path) }
        // FAT keeps times in steps of two seconds.
        let hasSavedTime = entry.modified.map { abs(Double($0) - Double(now.modifiedSeconds)) <= 2 } ?? !isLater(now)
        guard now.kind != .directory, hasSavedTime || Self.hasLostContent(now), try !hasLaterLog(path) else {
            staying.insert(path)
            throw TreeError(.changed, "was not there before the restore, but is not as it was saved, and stays")
        }
        try writer.mover.setAside(path)
        report.removed += 1
    }

    /// A power cut can leave the name of a new file without its data.
    private static func hasLostContent(_ status: FileStatus) -> Bool { status.kind == .file && status.size == 0 }

    private mutating func note(_ error: TreeError, about path: RawText) {
        report.problems += 1
        if report.reasons.count < Self.reasonsMax { report.reasons.append("\(path): \(error)") }
    }

    /// A power cut can lose the end of the journal, so whatever else was moved aside returns as well.
    private mutating func takeBackUnrecorded(below folder: TreePath, from position: Int) {
        let aside = record.asideFolders[position]
        var entries: [(path: TreePath, isFolder: Bool)] = []
        do throws(Errno) {
            let mirror = try mirror(of: folder, in: aside)
            for name in try mirror.names() {
                guard let path = folder.appending(name), !waiting.contains(path) else { continue }
                entries.append((path, try mirror.status(of: name).kind == .directory))
            }
        } catch {
            // The record names the folder just before it is made.
            let wasNeverMade = error.code == ENOENT && (try? ground.state.openAside(holding: aside.bytes)) != nil
            if !wasNeverMade { note(TreeError(.failed, "\(error.message); is its disk mounted?"), about: aside) }
        }
        for (path, isFolder) in entries {
            if isFolder {
                takeBackUnrecorded(below: path, from: position)
                continue
            }
            let text = RawText(absolute: path)
            // A restored file has the time of its backup.
            if let now = try? present(path), !isLater(now) {
                takeBack(
                    .made(
                        text, inode: now.inode, size: now.size, modified: now.modifiedSeconds,
                        nanoseconds: now.modifiedNanoseconds))
            }
            takeBack(.setAside(text, aside: position, wasOpen: false))
        }
    }

    /// What a restore that failed had not finished, such as the beginning of a large file.
    private func removeLeftovers(in folder: TreePath) {
        guard let directory = try? ground.folder.directory(folder) else { return }
        removeUnnamed(in: folder)
        _ = ground.folder.clean(directory, at: folder)
    }

    /// Links and empty folders that a killed restore had not yet given their names. None has any content of its own.
    private func removeUnnamed(in folder: TreePath) {
        guard let directory = try? ground.folder.directory(folder), let names = try? directory.names() else { return }
        for name in names where RestoreLeftover.isOne(name, isFile: false, mode: 0) {
            guard let status = try? directory.status(of: name), status.kind != .file || status.links > 1 else {
                continue
            }
            try? status.kind == .directory ? directory.removeDirectory(name) : directory.unlink(name)
        }
    }

    private mutating func takeBack(_ step: RestoreJournal.Step, at path: TreePath) throws(TreeError) {
        switch step {
        case .made(_, let inode, let size, let seconds, let nanoseconds):
            guard let now = try present(path) else { return }
            let isSame =
                (now.inode, now.size, now.modifiedSeconds, now.modifiedNanoseconds) == (
                    inode, size, seconds, nanoseconds
                )
            let isCutOff = wasInterrupted && now.inode == inode && Self.hasLostContent(now)
            guard isSame || isCutOff, try !hasLaterLog(path) else {
                staying.insert(path)
                throw TreeError(.changed, "has changed since the restore, and stays")
            }
            try writer.mover.setAside(path, isRestored: isJournalled)
            report.removed += 1
        case .madeFolder:
            guard try present(path)?.kind == .directory else { return removeUnnamed(in: path.parent) }
            removeLeftovers(in: path)
            // One that has other entries by now stays.
            do { try writer.mover.setAside(path) } catch  where error.kind == .exists {}
        case .setAside(_, let aside, let wasOpen):
            waiting.insert(path)
            if let database = Self.database(of: path) {
                guard hasReachedLogs else { return logs.append(step) }
                guard !staying.contains(database), try present(database).map(isLater) != true else {
                    throw TreeError(.changed, "belongs to an earlier state of its database, and stays aside")
                }
            }
            try bringBack(path, from: aside, wasOpen: wasOpen)
            waiting.remove(path)
        case .beganPart: removeLeftovers(in: path.parent)
        case .began, .expected, .enteredFolder: break
        case .removedFolder(_, let attributes):
            guard try writer.makeDirectory(path, isReset: false) == .made else { return }
            _ = try writer.finishDirectory(path, attributes.value)
        case .changedFolder(_, let attributes):
            guard try present(path)?.kind == .directory else { return }
            if let note = try writer.finishDirectory(path, attributes.value, isReturn: true).first {
                throw TreeError(.denied, note)
            }
        }
    }

    private static let logEndings = ["-wal", "-journal", "-shm"].map { Array($0.utf8) }

    private static func database(of log: TreePath) -> TreePath? {
        logEndings.first { log.name.count > $0.count && log.name.reversed().starts(with: $0.reversed()) }
            .flatMap { log.parent.appending(Array(log.name.dropLast($0.count))) }
    }

    private func isLater(_ status: FileStatus) -> Bool {
        status.modifiedSeconds > record.startedAt / 1000
            || status.modifiedSeconds == record.startedAt / 1000
                && status.modifiedNanoseconds / 1_000_000 > record.startedAt % 1000
    }

    /// A database's newest changes may be in its log alone.
    private func hasLaterLog(_ path: TreePath) throws(TreeError) -> Bool {
        for ending in Self.logEndings.prefix(2) {
            guard let log = path.parent.appending(Array(path.name) + ending), let status = try? present(log) else {
                continue
            }
            if status.size > 0, isLater(status) { return true }
        }
        return false
    }

    private func present(_ path: TreePath) throws(TreeError) -> FileStatus? {
        do {
            let (directory, name) = try ground.folder.place(path)
            return try ground.status(of: name, in: directory)
        } catch  where error.kind == .vanished {
            return nil
        }
    }

    /// The folder that keeps, or kept, the old entries of another.
    private func mirror(of folder: TreePath, in aside: RawText) throws(Errno) -> FileDescriptor {
        var mirror = try ground.state.openAside(holding: aside.bytes).aside
        for name in [aside.bytes.parentAndName.name] + folder.names.map({ Array($0) }) {
            mirror = try mirror.openDirectory(name)
        }
        return mirror
    }

    /// The journal may end between the steps for an old file and for the one that took its place.
    private mutating func removeUnrecordedSuccessor(at path: TreePath) throws(TreeError) {
        guard !staying.contains(path), let now = try present(path), now.kind != .directory else { return }
        guard !isLater(now) || Self.hasLostContent(now), try !hasLaterLog(path) else { return }
        try writer.mover.setAside(path)
        report.removed += 1
    }

    private mutating func bringBack(_ path: TreePath, from position: Int, wasOpen: Bool) throws(TreeError) {
        guard record.asideFolders.indices.contains(position) else { return }
        let aside = record.asideFolders[position]
        let mirror: FileDescriptor
        do throws(Errno) { mirror = try self.mirror(of: path.parent, in: aside) } catch {
            throw TreeError(.failed, "cannot open \(aside): \(error.message); is its disk mounted?")
        }
        guard let old = try ground.status(of: Array(path.name), in: mirror) else { return }
        if wasInterrupted { try removeUnrecordedSuccessor(at: path) }
        let (directory, name) = try ground.place(path)
        guard try ground.status(of: name, in: directory) == nil else {
            throw TreeError(.exists, "the earlier version stays in \(aside)")
        }
        if !wasOpen, try ground.fence?.isOpen(ground.attributes(of: directory)) == true {
            throw ground.refusal("would return to a folder in which the node could delete it; it stays in \(aside)")
        }
        let step = RestoreJournal.Step.made(
            RawText(absolute: path), inode: old.inode, size: old.size, modified: old.modifiedSeconds,
            nanoseconds: old.modifiedNanoseconds)
        try TreeError.catching { [writer] () throws(Errno) in
            try writer.journal.add(step)
            try directory.rename(withoutReplacing: name, in: mirror)
        }
        report.returned += 1
    }
}
