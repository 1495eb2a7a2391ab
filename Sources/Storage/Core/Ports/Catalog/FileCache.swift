import QuloudCrypto

/// A file as it was at its last backup.
package struct CachedFile: Sendable, Equatable {
    package let name: [UInt8]
    package let stamp: FileStamp
    /// Its content as the manifest tells it (`FileContent`).
    package let content: [UInt8]
    /// Of a database, SHA-256 of the copy that the backup has.
    package var database: Bytes32?
    /// What its pages were (`PageHashes`). Empty in what `cached` returns: `pages` tells it.
    package var pages: [UInt8] = []
    package init(name: [UInt8], stamp: FileStamp, content: [UInt8]) {
        self.name = name
        self.stamp = stamp
        self.content = content
    }
}

package struct CacheChange: Sendable {
    package let directory: SystemPath
    /// Inserted, or replaced by name.
    package let changed: [CachedFile]
    package let removed: [[UInt8]]
    package init(directory: SystemPath, changed: [CachedFile], removed: [[UInt8]]) {
        self.directory = directory
        self.changed = changed
        self.removed = removed
    }
}

/// Remembers files by directory and stamp, so that an unchanged file is not read again. Losing it costs time only.
package protocol FileCache: Sendable {
    /// In order of the names' bytes.
    func cached(in directory: SystemPath) async throws(CatalogError) -> [CachedFile]
    /// What was remembered of the pages of this file; empty when nothing was.
    func pages(of name: [UInt8], in directory: SystemPath) async throws(CatalogError) -> [UInt8]
    func apply(_ changes: [CacheChange]) async throws(CatalogError)
    /// Directories that something may be remembered of, in order of their bytes after the given one.
    func directories(after directory: SystemPath?, limit: Int) async throws(CatalogError) -> [SystemPath]
}

extension ReplicaCatalog {
    /// When the next scheduled audit of any replica is due.
    package func nextAuditDue() async throws(CatalogError) -> Timestamp? { try await nextAudits().values.min() }
}

extension CatalogError: ExplainedError {
    package var failure: Failure {
        switch kind {
        case .damaged:
            Failure(
                .failed, description,
                hint: "stop the node and run `quloud fix catalog`: it moves the damaged catalog aside, and rebuilds "
                    + "it; nothing was changed")
        case .foreign: .foreignDatabase(description)
        case .newerFormat: .newerDatabase(description)
        case .locked: .lockedDatabase(description)
        case .full: .fullDisk(description)
        case .failed: .failedDatabase(description)
        }
    }
}
