import QuloudCore
import QuloudCrypto

/// A rewrite keeps a snapshot's id, so anyone with the owner's keys can empty a snapshot without forgetting it.
/// Nothing shows which version is the true one, so each becomes a snapshot of its own.
struct EarlierVersions {
    /// The lists, in which no id has two versions any more.
    private(set) var lists: [[Snapshot]] = []
    /// The id of each earlier version, with that of its snapshot.
    private(set) var originals: [SnapshotID: SnapshotID] = [:]

    /// - Parameter lists: the newest first.
    init(in lists: [[Snapshot]]) {
        var manifests: [SnapshotID: [ChunkID]] = [:]
        for list in lists {
            var separated: [Snapshot] = []
            for snapshot in list {
                let known = manifests[snapshot.id, default: []]
                guard !known.contains(snapshot.manifest.id) else { continue }
                manifests[snapshot.id] = known + [snapshot.manifest.id]
                if known.isEmpty {
                    separated.append(snapshot)
                } else if !snapshot.notes.isPartial {
                    let version = Self.version(snapshot, after: known.count)
                    originals[version.id] = snapshot.id
                    separated.append(version)
                }
            }
            self.lists.append(separated)
        }
    }

    /// It is dated a moment after the later versions, so that "latest" and retention policies prefer it.
    private static func version(_ snapshot: Snapshot, after later: Int) -> Snapshot {
        Snapshot(
            id: SnapshotID(SHA256.hash(snapshot.id.value.bytes + snapshot.manifest.id.value.bytes)),
            number: snapshot.number, createdAt: snapshot.createdAt.advanced(by: .milliseconds(later)),
            label: snapshot.label, host: snapshot.host, base: snapshot.base, roots: snapshot.roots,
            manifest: snapshot.manifest, files: snapshot.files, directories: snapshot.directories,
            bytes: snapshot.bytes, problems: snapshot.problems, notes: snapshot.notes)
    }
}
