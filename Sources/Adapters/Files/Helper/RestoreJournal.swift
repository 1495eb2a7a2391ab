import Glibc
import QuloudCore
import QuloudSystem

/// What one restore has changed. Each step is written before it is taken, so any of them may not have happened.
///
/// A power cut can lose the end of the journal, but no step that an undo needs. Such a step is durable before it is taken,
/// unless an undo can infer it: from an entry that lies aside, or from an earlier list of entries to come.
final class RestoreJournal {
    enum Step: Codable {
        /// A new entry, with what tells it from one that a user has changed since.
        case made(RawText, inode: UInt64, size: Int64, modified: Int64, nanoseconds: UInt32)
        case madeFolder(RawText)
        /// `aside` is a position in the record's folders. `wasOpen`: the caller could have deleted the entry where it was.
        case setAside(RawText, aside: Int, wasOpen: Bool)
        case removedFolder(RawText, HelperAttributes)
        case changedFolder(RawText, HelperAttributes)
        /// The first step, with the highest folders in which an undo may keep what it removes.
        case began(tops: [RawText])
        /// Entries that were missing, and that the restore was about to add.
        case expected([Expected])
        /// A large file, whose beginning waits under another name if the restore fails.
        case beganPart(RawText)
        /// The modification time of a folder, before entries in it changed. The first one for a folder counts.
        case enteredFolder(RawText, modified: Int64, nanoseconds: UInt32)
    }

    struct Expected: Codable, Sendable {
        let path: RawText
        let isFolder: Bool
        /// The time that it is to get; nil for a further name of a file.
        let modified: Int64?
    }

    private(set) var record: UndoableRestore
    private let state: HelperState
    private let file: FileDescriptor
    private var end: Int64 = 0
    private var hasChanges = false
    /// Paths whose addition is durable already.
    private var expected: Set<RawText> = []
    /// An undo takes what has this name for the successor of what lies aside.
    private var lastSetAside: RawText?
    private static let expectedMax = 50_000
    private var entered: Set<TreePath> = []
    private var counts = (written: 0, setAside: 0, bytes: Int64(0))

    init(title: String, tops: [TreePath], in state: HelperState) throws(Errno) {
        let id = HelperState.newID()
        self.state = state
        record = UndoableRestore(id: id, title: title.plain(sizeMax: 255), startedAt: SystemTime().now.milliseconds)
        file = try state.lock("\(id).journal", creating: true)
        try append(.began(tops: tops.map { RawText(absolute: $0) }))
        try file.sync()
        try state.save(record)
    }

    /// - Parameter isMinor: it changes only the time of a folder, which is not worth a sync.
    func add(_ step: Step, bytes: Int64 = 0, isMinor: Bool = false) throws(Errno) {
        try append(step)
        hasChanges = true
        var canBeLost = isMinor
        switch step {
        case .made(let path, _, _, _, _):
            counts.written += 1
            canBeLost = expected.remove(path) != nil || path == lastSetAside
        case .madeFolder(let path):
            counts.written += 1
            canBeLost = expected.remove(path) != nil
        case .setAside(let path, _, _):
            (counts.setAside, counts.bytes) = (counts.setAside + 1, counts.bytes + bytes)
            (lastSetAside, canBeLost) = (path, true)
        case .removedFolder, .changedFolder, .beganPart, .began, .expected, .enteredFolder: break
        }
        if !canBeLost { try file.sync() }
    }

    /// To be called before an entry of the folder changes. By itself this is no change, and a power cut may lose it.
    func enter(_ directory: FileDescriptor, at path: TreePath) throws(Errno) {
        // Forgetting any only costs a second step.
        if entered.count > Self.expectedMax { entered = [] }
        guard entered.insert(path).inserted else { return }
        let status = try directory.status()
        try append(
            .enteredFolder(
                RawText(absolute: path), modified: status.modifiedSeconds, nanoseconds: status.modifiedNanoseconds))
    }

    func expect(_ entries: [Expected]) throws(Errno) {
        guard !entries.isEmpty else { return }
        try append(.expected(entries))
        try file.sync()
        // Those that failed stay behind. Forgetting any only costs a sync.
        if expected.count > Self.expectedMax { expected = [] }
        expected.formUnion(entries.map(\.path))
    }

    func expects(_ path: RawText) -> Bool { expected.contains(path) }

    private func append(_ step: Step) throws(Errno) {
        let frame = try HelperFrame.bytes(step)
        try file.write(frame, from: 0, count: frame.count, at: end)
        end += Int64(frame.count)
    }

    /// Durable before anything is moved there.
    func position(ofAside folder: SystemPath) throws(Errno) -> Int {
        if let known = record.asideFolders.firstIndex(of: RawText(bytes: folder)) { return known }
        var longer = record
        longer.asideFolders.append(RawText(bytes: folder))
        try state.save(longer)
        record = longer
        return record.asideFolders.count - 1
    }

    func sync() throws(Errno) { try file.sync() }

    /// A restore that has changed nothing leaves no record. The time for undoing any other begins now.
    func close() {
        guard hasChanges else {
            state.remove("\(record.id).restore")
            return state.remove("\(record.id).journal")
        }
        (record.written, record.setAside, record.setAsideBytes) = counts
        record.keptUntil = SystemTime().now.milliseconds + UndoableRestore.keptDays * 86_400_000
        // An undo trusts the journal of a finished restore to be whole.
        if (try? file.sync()) == nil { record.written = nil }
        try? state.save(record)
    }

    /// nil for a journal of release 0.4, which synced nothing before the end.
    static func tops(in file: FileDescriptor) throws(Errno) -> [TreePath]? {
        guard let size = HelperFrame.sizes(in: try file.read(at: 0, count: HelperFrame.headerSize))?.json,
            case .began(let tops)? = HelperFrame.decode(try file.read(at: Int64(HelperFrame.headerSize), count: size))
                as Step?
        else { return nil }
        return tops.compactMap { try? $0.absolutePath() }
    }

    /// The last step first. A step that a crash has cut off was not taken.
    static func readBackwards(_ file: FileDescriptor, _ take: (Step) throws(TreeError) -> Void) throws(TreeError) {
        var bounds: [Int64] = [0]
        func read(_ start: Int64, _ count: Int) throws(TreeError) -> [UInt8] {
            try TreeError.catching { () throws(Errno) in try file.read(at: start, count: count) }
        }
        while let last = bounds.last, let size = HelperFrame.sizes(in: try read(last, HelperFrame.headerSize))?.json,
            size > 0
        {
            bounds.append(last + Int64(HelperFrame.headerSize + size))
        }
        for index in bounds.indices.dropFirst().reversed() {
            let start = bounds[index - 1] + Int64(HelperFrame.headerSize)
            if let step: Step = HelperFrame.decode(try read(start, Int(bounds[index] - start))) { try take(step) }
        }
    }
}
