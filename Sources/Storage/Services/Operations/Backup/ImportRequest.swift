import QuloudCore
import QuloudHolder

/// `quloud import`: takes over what a node on a disk kept that was carried here.
package struct ImportRequest: Operation {
    package static let name = "import"
    package static let fabricNeed = FabricNeed.never

    /// Where `quloud export` wrote to. Absolute.
    package var folder: RawText

    package init(folder: RawText) { self.folder = folder }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ImportReport {
        let holder = try node.requiredHolder()
        let store = try await node.openStore(folder)
        defer { store.close() }
        let start = holder.context.time.uptime
        let taken = try await TakeOver(holder.context, from: store.blobs, of: store.keys).run()
        return ImportReport(
            chunks: taken.chunks, bytes: taken.bytes, known: taken.known, unwanted: taken.unwanted,
            damaged: taken.damaged, seconds: (holder.context.time.uptime - start).inSeconds)
    }
}

package struct ImportReport: Codable, Sendable, Equatable {
    package var chunks: Int
    package var bytes: Int64
    /// Chunks that this node already had.
    package var known: Int
    /// Chunks that were skipped because they belong to this node's own backups.
    package var unwanted: Int
    package var damaged: Int
    package var seconds: Double
}

/// The store of another node that does not run.
package struct ForeignStore: Sendable {
    package let keys: NodeKeys
    package let blobs: any BlobStore
    package let close: @Sendable () -> Void

    package init(keys: NodeKeys, blobs: any BlobStore, close: @escaping @Sendable () -> Void) {
        self.keys = keys
        self.blobs = blobs
        self.close = close
    }
}
