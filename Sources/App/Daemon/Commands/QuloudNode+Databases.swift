import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudSystem

/// A backup set of one database.
package struct DatabaseSet: Encodable, Sendable {
    /// The database's absolute path.
    package let path: RawText
    /// The name of the backup set.
    package let set: String
    /// When the set is backed up, such as "every 15m".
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
                throw Failure(
                    .usage, "the path \(path) is not valid UTF-8",
                    hint: "back up its folder instead; databases in it are detected automatically")
            }
            let start: [UInt8]
            do throws(Errno) {
                let file = try FileDescriptor.open(path.bytes, O_RDONLY | O_NONBLOCK)
                start = try file.read(at: 0, count: DatabaseFormat.headerCount)
            } catch {
                throw Failure(
                    .notFound, "cannot read \(path): \(error.message)",
                    hint: "specify a database that the node can read")
            }
            guard DatabaseFormat.isDatabase(start) else {
                throw Failure(
                    .usage, "\(path) is not an SQLite database, or is encrypted",
                    hint: "back up other databases with a dump command; see \"before\" in `quloud config example`")
            }
            try appendSet(
                [
                    "name": .text(database.set), "paths": .list([text]), "schedule": .text(database.schedule),
                    "keep.within": .text("2d"), "keep.daily": .number(30), "keep.monthly": .number(12),
                ], to: file, paths: paths)
            do {
                try await reload()
                return true
            } catch let failure as Failure where failure.kind == .notFound {
                return false
            }
        }
    }

    private static func appendSet(
        _ values: [String: ConfigurationValue], to file: String, paths: ConfigurationPaths
    ) throws {
        var edit = try ConfigurationEdit(file)
        edit.append(ConfigurationKey.backupKeys.compactMap { key in values[key.name].map { (key, key.text($0)) } })
        try edit.save(paths)
    }
}
