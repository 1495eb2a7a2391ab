import QuloudCore
import QuloudCrypto
import QuloudSharing

/// This owner's BFV keys.
package struct KeyKeeper: Sendable {
    package static let log = "bfv-keys"

    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    package func all() async throws -> [BFVKeys] { try await me.store.all(in: Self.log) }

    /// Makes them on first use. Holders have them on return: what they encrypt must not outlive them.
    package func keys(_ parameters: BFVParameters) async throws -> BFVKeys {
        try await me.memory.keys.withLock {
            // An earlier recovery phrase opens the keys that were made under it, so they encrypt nothing new.
            let root = KDF.derive(from: me.secret, purpose: "bfv-root").logged.digest
            let known = try await all().last { $0.parameters == parameters && $0.root == root }
            var keys = if let known { known } else { try await me.bfv.keys(parameters) }
            keys.root = root
            if known == nil { try await me.store.append([("\(parameters.name)_keys", keys.encoded)], to: Self.log) }
            do {
                try await me.store.upload(Self.log)
            } catch {
                let failure = Failure(explaining: error)
                throw Failure(
                    failure.kind, "cannot back up the BFV keys before using them: \(failure.message)",
                    hint: failure.hint)
            }
            return keys
        }
    }

    func keys(of table: String, _ record: TableRecord) async throws -> BFVKeys {
        guard let keys = try await all().last(where: { $0.parameters == .table && $0.hash == record.key }) else {
            throw RoomError(
                .keyDoesNotFit, .local, "table \(table) is encrypted with a key that this node does not have")
        }
        try await check(keys)
        return keys
    }

    /// Throws unless the secret key decrypts the sample.
    package func check(_ keys: BFVKeys) async throws(RoomError) {
        let (plain, wanted) = (
            try await me.bfv.decrypt([keys.sample], with: keys)[0], PublishedKey.sampleSlots(for: keys.key)
        )
        try RoomError.require(
            plain.slots.starts(with: wanted), .keyDoesNotFit, .local,
            "the secret \(keys.parameters.name) key does not decrypt the sample of its public key")
    }
}
