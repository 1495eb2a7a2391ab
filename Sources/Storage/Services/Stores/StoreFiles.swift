import QuloudCore
import QuloudCrypto
import Synchronization

/// The files without which a recovery cannot open a store: its key files, and on a disk its markers.
final class StoreFiles: Sendable {
    private let id: NodeID
    private let key: StoreKeyFile.Content
    private let medium: any StoreMedium
    private let isDisk: Bool
    private let noteDamage: @Sendable (String) async -> Void
    /// Reported, and not written again yet.
    private let damaged = Mutex<Set<String>>([])

    private static let markers = ["format", "format.copy"]

    init(
        of id: NodeID, key: StoreKeyFile.Content, on medium: any StoreMedium, isDisk: Bool,
        noteDamage: @escaping @Sendable (String) async -> Void
    ) {
        (self.id, self.key, self.medium, self.noteDamage) = (id, key, medium, noteDamage)
        self.isDisk = isDisk
    }

    /// Writes those that are damaged, missing, or sealed for other keys.
    func mend(for keys: OwnerKeys) async throws {
        try await mendKeyFiles(for: keys)
        if isDisk { try await mendMarkers() }
    }

    private func mendKeyFiles(for keys: OwnerKeys) async throws {
        var found: [String: [UInt8]] = [:]
        var unread: Set<String> = []
        for name in StoreKeyFile.names {
            do { found[name] = try await medium.read(name) } catch { unread.insert(name) }
        }
        for name in StoreKeyFile.names {
            let file = found[name].flatMap(StoreKeyFile.init)
            let content = file?.open(with: keys)
            let namesOwner = file?.owner == keys.headKey
            guard content?.name != key.name || !namesOwner else { continue }
            // A file of an earlier phrase neither opens nor names this owner. Older versions wrote no copy.
            let isGarbled = found[name] != nil && (file == nil || namesOwner != (content != nil))
            let isLost = name == StoreKeyFile.name && found[name] == nil && !found.isEmpty && !unread.contains(name)
            try await write(try StoreKeyFile(key, for: keys).bytes, as: name, isDamaged: isGarbled || isLost)
        }
    }

    /// A later format replaces both, so one that is right shows that the other is damaged.
    private func mendMarkers() async throws {
        let known = [2, 1].map { Array("quloud blobs \($0)\nstore \(id)\n".utf8) }
        var found: [String: [UInt8]] = [:]
        var unread: Set<String> = []
        for name in Self.markers {
            do { found[name] = try await medium.read(name) } catch { unread.insert(name) }
        }
        guard found.values.contains(known[0]) else { return }
        for name in Self.markers where found[name].map(known.contains) != true {
            let isLost = name == Self.markers[0] && !unread.contains(name)
            try await write(known[0], as: name, isDamaged: found[name] != nil || isLost)
        }
    }

    private func write(_ bytes: [UInt8], as name: String, isDamaged: Bool) async throws {
        if isDamaged, damaged.withLock({ $0.insert(name).inserted }) {
            await noteDamage("its file \"\(name)\" is damaged or missing, and is written again")
        }
        try await medium.write(bytes, as: name)
        damaged.withLock { _ = $0.remove(name) }
    }
}
