import FoundationEssentials
import QuloudCore
import QuloudOwner
import QuloudServices

/// Stores a new version of an object on holders. Earlier versions stay, as snapshots with the tag `object`.
package struct PutObjectRequest: Operation {
    package static let name = "put-object"
    package static let fabricNeed = FabricNeed.always
    /// It passes through memory.
    package static let sizeMax = 8 << 20

    package var vault: String
    package var object: String
    package var content: Data

    package init(_ object: String, in vault: String, content: [UInt8]) {
        (self.vault, self.object, self.content) = (vault, object, Data(content))
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        let context = try node.owner().context
        let path = try ObjectPath(vault: vault).path(of: object)
        guard 1...Self.sizeMax ~= content.count else {
            throw Failure(
                .usage, "an object must have 1 byte to \(Wording.bytes(Self.sizeMax))",
                hint: "back up larger data with `quloud backup --stdin`")
        }
        guard try await context.vaults.all().current(vault) != nil else { throw VaultError.unknown(vault) }
        var backup = BackupRequest(paths: [], forcesReading: true, vault: vault)
        backup.tags = [Snapshot.objectTag]
        let tree = OneFileTree([UInt8](content), at: path, now: context.time.now)
        return try await backup.run(onFileAt: path, of: tree, in: node, emit: emit)
    }
}
