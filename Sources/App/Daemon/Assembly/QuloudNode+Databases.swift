import Glibc
import QuloudCore
import QuloudSystem

/// A backup set of one database.
package struct DatabaseSet: Encodable, Sendable {
    /// Absolute.
    package let path: RawText
    /// The set's name.
    package let set: String
    package let schedule: String

    package init(path: RawText, set: String, schedule: String) {
        (self.path, self.set, self.schedule) = (path, set, schedule)
    }
}

extension QuloudNode {
    /// Writes a backup set into the configuration, and has a node that runs go by it. What is kept of it suits one that is backed up every few minutes.
    ///
    /// - Returns: whether a node runs.
    /// - Throws: `Failure`.
    package static func add(
        _ database: DatabaseSet, to file: String, paths: ConfigurationPaths, reload: () async throws -> Void
    ) async throws -> Bool {
        try await explained {
            let path = database.path
            guard let text = path.exactText else {
                throw Failure(.usage, "\(path) is not UTF-8", hint: "back up its folder: databases in it are found")
            }
            let start: [UInt8]
            do throws(Errno) {
                let file = try FileDescriptor.open(path.bytes, O_RDONLY | O_NONBLOCK)
                start = try file.read(at: 0, count: DatabaseFormat.headerCount)
            } catch {
                throw Failure(.notFound, "\(path): \(error)", hint: "name a database that the node may read")
            }
            guard DatabaseFormat.isDatabase(start) else {
                throw Failure(
                    .usage, "\(path) is no SQLite database, or an encrypted one",
                    hint: "have others dumped by a command: see \"before\" in node.example.toml")
            }
            try ConfigurationEdit.add(
                [
                    ("name", .text(database.set)), ("paths", .list([text])), ("schedule", .text(database.schedule)),
                    ("keep.within", .duration(.seconds(2 * 86_400))), ("keep.daily", .number(30)),
                    ("keep.monthly", .number(12)),
                ], to: file, paths: paths)
            do {
                try await reload()
                return true
            } catch let failure as Failure where failure.kind == .notFound {
                return false
            }
        }
    }
}
