import QuloudCore

/// `quloud database list`: the databases that snapshots have, in order of their paths.
package struct DatabasesRequest: Operation {
    package static let name = "databases"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseReport] {
        try await DatabaseService(node.owner()).reports()
    }
}

package struct DatabaseReport: Codable, Sendable, Equatable {
    /// Where it lies on its machine.
    package var path: RawText
    /// The backup set of the newest snapshot that has it; empty for none.
    package var set: String
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    /// Of the copy.
    package var sha256: String
    /// When it was last restored for a trial; nil for never.
    package var drilledAt: Int64?
    /// Why it did not come back then; nil when it did.
    package var problem: String?
}

/// `quloud database versions`: what can be restored of one, the oldest first.
package struct DatabaseVersionsRequest: Operation {
    package static let name = "database-versions"
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// As it was typed.
    package var database: RawText
    /// Where relative paths start. Absolute.
    package var directory: RawText

    package init(_ database: RawText, from directory: RawText) {
        (self.database, self.directory) = (database, directory)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseVersionReport] {
        let name = DatabaseName(database, from: directory)
        var reports: [DatabaseVersionReport] = []
        for version in try await DatabaseService(node.owner()).versions(of: name) {
            let digest = version.saved.sha256
            if let last = reports.last, last.sha256 == digest {
                reports[reports.count - 1].snapshot = version.snapshot.id.description
                reports[reports.count - 1].lastAt = version.snapshot.createdAt.milliseconds
                reports[reports.count - 1].snapshots += 1
            } else {
                reports.append(
                    DatabaseVersionReport(
                        path: RawText(bytes: version.path), firstAt: version.snapshot.createdAt.milliseconds,
                        lastAt: version.snapshot.createdAt.milliseconds, bytes: version.saved.size, sha256: digest,
                        snapshot: version.snapshot.id.description, snapshots: 1))
            }
        }
        return reports
    }
}

/// What snapshots that follow each other have of a database.
package struct DatabaseVersionReport: Codable, Sendable, Equatable {
    package var path: RawText
    /// When the first and the last of the snapshots were made.
    package var firstAt: Int64
    package var lastAt: Int64
    package var bytes: Int64
    package var sha256: String
    /// The last one.
    package var snapshot: String
    package var snapshots: Int
}
