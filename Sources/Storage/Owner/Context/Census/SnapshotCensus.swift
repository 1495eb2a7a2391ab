import QuloudCore

/// The copy counts of everything that one snapshot needs.
package struct SnapshotCensus: Sendable {
    package var content = CopyCensus()
    package var manifest = CopyCensus()
    package var databases: [TreePath: CopyCensus] = [:]
    /// False if the manifest could not be read. All chunks of the catalog then stand in for those of the snapshot.
    package var isExact = true
}
