import QuloudSystem

/// What lies beside a database of others, as far as its bytes tell (https://www.sqlite.org/fileformat2.html, 1.3.3 and 3).
enum JournalFormat {
    private static let journalMagic: [UInt8] = [0xd9, 0xd5, 0x05, 0xf9, 0x20, 0xa1, 0x63, 0xd7]

    static func usesLog(_ database: FileDescriptor) throws(Errno) -> Bool {
        try database.read(at: 18, count: 2).contains(2)
    }

    /// Whether it could undo a transaction that is open, or was closed after the last one. Any other was only left lying there.
    static func isInUse(journal: FileDescriptor, of database: FileDescriptor) throws(Errno) -> Bool {
        if try journal.read(at: 0, count: journalMagic.count) == journalMagic { return true }
        let (own, other) = (try journal.status(), try database.status())
        return (own.modifiedSeconds, own.modifiedNanoseconds) >= (other.modifiedSeconds, other.modifiedNanoseconds)
    }

    /// Whether it ends with the path of a super-journal. SQLite deletes that file when it undoes the transaction, whichever it is.
    static func namesAnotherFile(journal: FileDescriptor) throws(Errno) -> Bool {
        let start = max(0, try journal.status().size - Int64(journalMagic.count))
        return try journal.read(at: start, count: journalMagic.count) == journalMagic
    }
}
