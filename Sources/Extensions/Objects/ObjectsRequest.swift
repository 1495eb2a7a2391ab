import QuloudCore
import QuloudOwner
import QuloudServices

/// The newest version of each object in a vault, in order of their names.
package struct ObjectsRequest: Operation {
    package static let name = "objects"
    package static let fabricNeed = FabricNeed.never

    package var vault: String

    /// Only the object of this name; nil for all.
    package var object: String?

    package init(in vault: String, named object: String? = nil) { (self.vault, self.object) = (vault, object) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [ObjectReport] {
        let context = try node.owner().context
        let (place, epochs) = (try ObjectPath(vault: vault), try await context.vaults.all().epochs(of: vault))
        guard !epochs.isEmpty else { throw VaultError.unknown(vault) }
        var newest: [[UInt8]: ObjectReport] = [:]
        for snapshot in try await context.catalog.snapshots() where epochs.contains(snapshot.manifest.epoch) {
            guard let name = place.name(in: snapshot), object?.utf8.elementsEqual(name.utf8) ?? true,
                let path = try? place.path(of: name)
            else { continue }
            newest[path] = ObjectReport(
                name: name, path: RawText(bytes: path), snapshot: snapshot.id.description,
                storedAt: snapshot.createdAt.milliseconds, bytes: snapshot.bytes,
                versions: (newest[path]?.versions ?? 0) + 1)
        }
        return newest.values.sorted { $0.path < $1.path }
    }
}

package struct ObjectReport: Codable, Sendable, Equatable {
    package var name: String
    /// The object's path in its snapshot.
    package var path: RawText
    package var snapshot: String
    package var storedAt: Int64
    package var bytes: Int64
    package var versions: Int
}
