import QuloudCore
import QuloudOwner

/// How large each folder in a folder of a snapshot is.
package struct FolderSizesRequest: Operation {
    package static let name = "folder-sizes"
    package static let fabricNeed = FabricNeed.ifIncomplete
    package static let isListed = false

    package struct Size: Codable, Sendable, Equatable {
        package var path: RawText
        package var files = 0
        package var bytes: Int64 = 0
    }

    /// Its whole id.
    package var snapshot: String
    /// Absolute; nil for the snapshot's roots.
    package var path: RawText?

    package init(snapshot: String, path: RawText?) { (self.snapshot, self.path) = (snapshot, path) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [Size] {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        let folder = path?.inside(snapshot) ?? .base
        var (sizes, current) = ([Size](), TreePath?.none)
        try await ManifestReader(owner.context).records(of: snapshot, around: [folder]) { records in
            try Task.checkCancellation()
            for record in records {
                if case .directory(let inner, _) = record,
                    path == nil ? snapshot.roots.contains(inner) : inner.parent == folder
                {
                    current = inner
                    sizes.append(Size(path: RawText(bytes: snapshot.base.appending(inner))))
                }
                guard case .file(let file, _, let size, _) = record, current?.contains(file) == true else { continue }
                sizes[sizes.count - 1].files += 1
                sizes[sizes.count - 1].bytes += size
            }
        }
        return sizes
    }
}
