import QuloudCore

/// The file systems that one walk has met, by device number.
struct VolumeTable: Sendable {
    private var volumes: [UInt64: SourceVolume] = [:]

    subscript(stamp: FileStamp) -> SourceVolume { volumes[stamp.device] ?? .unknown }

    /// The table with the file systems of these entries.
    func including(_ entries: [SourceEntry], in directory: SystemPath, of tree: any SourceTree) async -> VolumeTable {
        var table = self
        for entry in entries where entry.kind == .file && table.volumes[entry.stamp.device] == nil {
            // If this file is gone, the next one tells.
            table.volumes[entry.stamp.device] = try? await tree.volume(at: TreeWalk.join(directory, entry.name))
        }
        return table
    }
}
