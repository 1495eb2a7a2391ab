/// What a manifest's root says about the backup itself, for a restore on another machine.
package struct ManifestAnnex: Sendable, Equatable {
    /// An entry that the backup could not save, or not consistently.
    package struct Problem: Sendable, Equatable {
        package let path: TreePath
        package let reason: String

        package init(path: TreePath, reason: String) { (self.path, self.reason) = (path, reason.plain(sizeMax: 255)) }
    }

    /// The first ones. `Snapshot.problems` counts them all.
    package private(set) var problems: [Problem] = []
    /// The names of the users and groups that own entries, by number.
    package var users: [UInt32: String] = [:]
    package var groups: [UInt32: String] = [:]
    /// nil if the snapshot does not record them, which is not the same as having none.
    package var exclusions: SavedExclusions?
    private var problemBytes = 0

    package static let accountsMax = 2048
    package static let accountNameMax = 64
    private static let problemBytesMax = 64 << 10

    package init() {}

    package var isEmpty: Bool { self == ManifestAnnex() }

    package mutating func add(_ problem: Problem) {
        let size = 5 + problem.path.bytes.count + problem.reason.utf8.count
        guard problemBytes + size <= Self.problemBytesMax else { return }
        problemBytes += size
        problems.append(problem)
    }

    func write(to writer: inout WireWriter) {
        writer.put(problems.count, as: UInt16.self)
        for problem in problems {
            writer.put(long: problem.path.bytes)
            writer.put(short: problem.reason.utf8)
        }
        for names in [users, groups] {
            writer.put(names.count, as: UInt16.self)
            for (number, name) in names.sorted(by: { $0.key < $1.key }) {
                writer.put(number)
                writer.put(short: name.utf8)
            }
        }
        exclusions?.write(to: &writer)
    }

    init(from reader: inout WireReader, hasExclusions: Bool) throws(WireError) {
        let count = Int(try reader.integer(UInt16.self))
        for _ in 0..<count {
            guard let path = TreePath(try reader.long(limit: Limits.pathSizeMax)) else { throw .outOfRange("path") }
            add(Problem(path: path, reason: try reader.text()))
        }
        guard problems.count == count else { throw .outOfRange("problems of a manifest") }
        users = try Self.names(from: &reader)
        groups = try Self.names(from: &reader)
        if hasExclusions { exclusions = try SavedExclusions(from: &reader) }
    }

    private static func names(from reader: inout WireReader) throws(WireError) -> [UInt32: String] {
        var names: [UInt32: String] = [:]
        var last: UInt32?
        for _ in 0..<(try reader.integer(UInt16.self)) {
            let number = try reader.integer(UInt32.self)
            if let last, last >= number { throw .outOfRange("order of accounts") }
            last = number
            names[number] = try reader.text()
        }
        return names
    }
}
