import Glibc
import QuloudCore
import QuloudSystem

/// What one restore has changed. Each step is written before it is taken, so any of them may not have happened.
final class RestoreJournal {
    enum Step: Codable {
        /// A new entry, with what tells it from one that a user has changed since.
        case made(RawText, inode: UInt64, size: Int64, modified: Int64, nanoseconds: UInt32)
        case madeFolder(RawText)
        /// `aside` is a position in the record's folders. `wasOpen`: the caller could have deleted the entry where it was.
        case setAside(RawText, aside: Int, wasOpen: Bool)
        case removedFolder(RawText, HelperAttributes)
        case changedFolder(RawText, HelperAttributes)
    }

    private(set) var record: UndoableRestore
    private let state: HelperState
    private let file: FileDescriptor
    private var end: Int64 = 0
    private var counts = (written: 0, setAside: 0, bytes: Int64(0))

    init(title: String, in state: HelperState) throws(Errno) {
        let id = HelperState.newID()
        self.state = state
        record = UndoableRestore(id: id, title: title.plain(sizeMax: 255), startedAt: SystemTime().now.milliseconds)
        file = try state.lock("\(id).journal", creating: true)
        try state.save(record)
    }

    func add(_ step: Step, bytes: Int64 = 0) throws(Errno) {
        let frame = try HelperFrame.bytes(step)
        try file.write(frame, from: 0, count: frame.count, at: end)
        end += Int64(frame.count)
        switch step {
        case .made, .madeFolder: counts.written += 1
        case .setAside: (counts.setAside, counts.bytes) = (counts.setAside + 1, counts.bytes + bytes)
        case .removedFolder, .changedFolder: break
        }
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
        guard end > 0 else {
            state.remove("\(record.id).restore")
            return state.remove("\(record.id).journal")
        }
        (record.written, record.setAside, record.setAsideBytes) = counts
        record.keptUntil = SystemTime().now.milliseconds + UndoableRestore.keptDays * 86_400_000
        try? file.sync()
        try? state.save(record)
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
