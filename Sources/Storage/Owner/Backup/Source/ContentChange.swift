import QuloudCore

/// An amount of content. Empty files have none, and do not count.
struct ContentAmount: Sendable, Equatable {
    var files = 0
    var bytes: Int64 = 0

    mutating func add(_ other: ContentAmount) {
        files += other.files
        let (sum, isOver) = bytes.addingReportingOverflow(other.bytes)
        bytes = isOver ? .max : sum
    }

    var text: String { files == 0 ? "nothing" : "\(Wording.count(files, "file")), \(Wording.bytes(bytes))" }
}

/// What became of the content below one path from one snapshot to another.
struct ContentChange: Sendable, Equatable {
    var before = ContentAmount()
    var after = ContentAmount()
    /// What was there before, and is now nowhere in the snapshot. A file that has moved or grown has not vanished.
    var vanished = ContentAmount()
    /// `before` is of a file whose name differs in its digits.
    var isDated = false
    /// The file has content, but is no longer a database. `after` does not count it.
    var isNoDatabase = false

    var hasLostMostFiles: Bool { vanished.files > before.files / 2 }
    var hasLostMostBytes: Bool { vanished.bytes > before.bytes / 2 }
}
