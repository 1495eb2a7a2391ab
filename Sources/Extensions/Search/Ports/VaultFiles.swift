import QuloudCore
import QuloudCrypto
import QuloudOwner

package struct VaultFile: Sendable {
    package typealias Read = @Sendable (_ offset: Int64, _ count: Int) async throws -> [UInt8]

    /// No larger file is ever read.
    static let sizeMax = 32 << 20

    package let path: String
    package let size: Int64
    /// Tells whether the file is still the same.
    package let stamp: String
    package let read: Read

    package init(path: String, size: Int64, stamp: String, read: @escaping Read) {
        (self.path, self.size, self.stamp, self.read) = (path, size, stamp, read)
    }
}

/// The regular files of a vault at one time.
package protocol VaultFiles: Sendable {
    /// The ids of the manifests that list them.
    var roots: [Bytes32] { get }
    /// Visits each path once, always in the same order, until `visit` returns false.
    func each(_ visit: (VaultFile) async throws -> Bool) async throws
}

/// Some snapshots of a vault. Where they have the same path, the newest counts.
package struct BrowsedVault: VaultFiles {
    private let browser: SnapshotBrowser
    /// The oldest first.
    private let snapshots: [Snapshot]

    private static let pageSize = 1000

    package init(_ snapshots: [Snapshot], in browser: SnapshotBrowser) {
        (self.snapshots, self.browser) = (snapshots, browser)
    }

    package var roots: [Bytes32] { snapshots.map(\.manifest.id.value) }

    /// Differs after a backup that changed anything.
    var fingerprint: String { SHA256.hash(roots.flatMap(\.bytes)).hex }
    var backedUpAt: Timestamp? { snapshots.map(\.createdAt).max() }

    /// The newest snapshot of each set and folder.
    package var newest: BrowsedVault { BrowsedVault(snapshots.newestOfEach, in: browser) }

    /// nil if one of them is not there.
    package func choosing(_ roots: [Bytes32]) -> BrowsedVault? {
        let chosen = roots.compactMap { root in snapshots.last { $0.manifest.id.value == root } }
        return chosen.count == roots.count ? BrowsedVault(chosen, in: browser) : nil
    }

    private static func has(_ folder: SystemPath, _ path: SystemPath) -> Bool {
        path.split(separator: UInt8(ascii: "/")).starts(with: folder.split(separator: UInt8(ascii: "/")))
    }

    /// Not the time, which a program may keep although the content changes.
    private func stamp(of entry: SnapshotEntry, in snapshot: Snapshot) async throws -> String {
        guard entry.size <= VaultFile.sizeMax else { return "\(entry.size)" }
        let digest = try await browser.contentDigest(of: entry, in: snapshot)
        return "\(entry.size) \(digest.hex.prefix(24))"
    }

    package func each(_ visit: (VaultFile) async throws -> Bool) async throws {
        var seen: Set<String> = []
        for (index, snapshot) in snapshots.enumerated().reversed() {
            // What a newer backup of the same folder lacks has been deleted.
            let covered = snapshots[(index + 1)...].filter { $0.notes.set == snapshot.notes.set }
                .flatMap { newer in newer.roots.map { newer.base.appending($0) } }
            var last: TreePath?
            repeat {
                let page = try await browser.entries(
                    of: .base, in: snapshot, isDeep: true, after: last, limit: Self.pageSize)
                for entry in page where entry.kind == .file {
                    let (path, whole) = (entry.path, snapshot.base.appending(entry.path))
                    let name = RawText(bytes: whole).text
                    guard !covered.contains(where: { Self.has($0, whole) }), seen.insert(name).inserted else {
                        continue
                    }
                    let stamp = try await stamp(of: entry, in: snapshot)
                    let file = VaultFile(path: name, size: entry.size, stamp: stamp) { [browser] in
                        try await browser.read(path, in: snapshot, at: $0, count: $1)
                    }
                    guard try await visit(file) else { return }
                }
                last = page.count == Self.pageSize ? page.last?.path : nil
            } while last != nil
        }
    }
}

extension BrowsedVault {
    /// All snapshots of one of this owner's vaults; nil if it has none of that name.
    package init?(own vault: String, of context: OwnerContext, in browser: SnapshotBrowser) async throws {
        let epochs = try await context.vaults.all().epochs(of: vault)
        guard !epochs.isEmpty else { return nil }
        self.init(try await context.catalog.snapshots().filter { epochs.contains($0.manifest.epoch) }, in: browser)
    }
}
