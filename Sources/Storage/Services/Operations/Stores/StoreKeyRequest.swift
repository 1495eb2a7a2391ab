import QuloudCore
import QuloudCrypto
import QuloudOwner

/// The part of `quloud stores add` that needs the owner's keys. It changes nothing: the command itself writes to the
/// store, since it may do so where the daemon may not.
package struct StoreKeyRequest: Operation {
    package static let name = "store-key"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package enum Purpose: Codable, Sendable, Equatable {
        case new
        /// For the store of a bucket node, with that node's `node.key`.
        case convert(nodeKey: [UInt8])
        /// Checks that an existing store is this owner's.
        case check(id: String, keyFile: [UInt8]?)
    }

    package var store: String
    package var site: StoreSite
    package var purpose: Purpose

    package init(_ store: String, at site: StoreSite, _ purpose: Purpose) {
        (self.store, self.site, self.purpose) = (store, site, purpose)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StoreKeyReport {
        let context = try node.owner().context
        let secret = try await secret(context)
        let summary = try await context.catalog.summary()
        return StoreKeyReport(
            id: try NodeKeys(secret: secret).id.description,
            keyFile: try StoreKeyFile(.init(secret: secret, name: store), for: context.keys).bytes,
            sealedBytes: summary.sealedBytes)
    }

    private func secret(_ context: OwnerContext) async throws -> SecretBytes {
        switch purpose {
        case .new: return SecretBytes(copying: context.entropy.bytes(NodeKeys.secretCount))
        case .convert(let nodeKey):
            if let secret = StoreKeyFile.secret(inPlain: nodeKey) { return secret }
            throw Failure(.wrongKey, "the bucket node's node.key is damaged", hint: "restore it from its key archive")
        case .check(let id, let bytes):
            let file = bytes.flatMap(StoreKeyFile.init)
            let ring = try await context.vaults.all().stores
            if let secret = file?.open(with: context.keys)?.secret ?? NodeID(hex: id).flatMap({ ring[$0] }) {
                return secret
            }
            throw file == nil ? Failure.damagedKey(at: site) : Failure.otherPhrase(at: site)
        }
    }
}

package struct StoreKeyReport: Codable, Sendable, Equatable {
    package var id: String
    /// Sealed under the recovery phrase.
    package var keyFile: [UInt8]
    /// What a complete copy of the backups takes now.
    package var sealedBytes: Int64
}
