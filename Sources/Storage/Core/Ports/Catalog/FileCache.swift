import QuloudCrypto

/// A file as it was at its last backup.
package struct CachedFile: Sendable, Equatable {
    /// Bytes of content that are written or read at once: a whole number of segments.
    package static let partSize = 64 << 10
    /// Longer content is left out of a listing.
    package static let listedSizeMax = 4 << 10

    package let name: [UInt8]
    package let stamp: FileStamp
    /// Its content as the manifest tells it (`FileContent`).
    package let content: [UInt8]
    /// `content` is not all. A listing leaves it empty then, and `CachedSegments` reads it. For `apply`, it is the first
    /// part, and the others were staged.
    package var isContinued = false
    /// Of a database, SHA-256 of the copy that the backup has.
    package var database: Bytes32?
    /// What its pages were (`PageHashes`). Empty in what `cached` returns: `pages` tells it.
    package var pages: [UInt8] = []
    package init(name: [UInt8], stamp: FileStamp, content: [UInt8]) {
        self.name = name
        self.stamp = stamp
        self.content = content
    }

    /// The first name that may follow its own.
    package var nextName: [UInt8] { name + [0] }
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
    /// The files from this name on, in order of the names' bytes.
    func cached(in directory: SystemPath, from name: [UInt8], limit: Int) async throws(CatalogError) -> [CachedFile]
    /// The part of a listed file's content that begins at `offset`; empty at its end. nil if the file is no longer
    /// remembered with that stamp.
    func content(of file: CachedFile, in directory: SystemPath, from offset: Int) async throws(CatalogError) -> [UInt8]?
    /// Keeps a later part of a file's next content. Parts come in order from the second one, with which the file is
    /// forgotten in the same step. See `CacheEntryWriter`.
    func stage(_ part: [UInt8], at offset: Int, of name: [UInt8], in directory: SystemPath) async throws(CatalogError)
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
