import QuloudCore
import QuloudFiles
import QuloudSystem

/// `awaiting-restore`: the sets whose schedules wait after a recovery. Their folders are still empty, so a scheduled
/// backup would make an empty snapshot the latest, and would run its commands against services that are not set up.
/// A set is released when it is restored in place, or backed up by hand.
///
/// The first line is the number of the newest recovered snapshot; each further line names a set.
struct RestoreHold: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.restoreHold }

    func hold(_ sets: [String], after snapshot: UInt64) throws {
        let text = (["\(snapshot)"] + sets).map { $0 + "\n" }.joined()
        try AtomicFile.write(Array(text.utf8), to: Array(path.utf8), permissions: 0o600, replacing: true)
    }

    func release(_ restored: [String]) throws {
        guard let (snapshot, sets) = try read(), sets.contains(where: restored.contains) else { return }
        try hold(sets.filter { !restored.contains($0) }, after: snapshot)
    }

    func heldSets(among snapshots: [Snapshot]) throws -> Set<String> {
        guard let (recovered, sets) = try read() else { return [] }
        return Set(sets).subtracting(
            snapshots.filter { $0.number > recovered && $0.notes.importMark == nil }.map(\.notes.set))
    }

    /// Whether this machine was recovered and has not backed anything up since.
    func isUntouched(among snapshots: [Snapshot]) throws -> Bool {
        guard let (recovered, _) = try read() else { return false }
        return !snapshots.contains { $0.number > recovered }
    }

    private func read() throws -> (snapshot: UInt64, sets: [String])? {
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) else { return nil }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
        guard let snapshot = lines.first.flatMap({ UInt64($0) }) else {
            throw Failure(.failed, "\(path) is damaged", hint: "delete it once your files are restored")
        }
        return (snapshot, Array(lines.dropFirst()))
    }
}

extension DataDirectory {
    var restoreHold: String { path + "/awaiting-restore" }
    /// There after a recovery until every holder has booked its chunks to this node.
    var rebookingMark: String { path + "/rebooking" }
    /// The settings that a recovery found, where it could not put all of them into the configuration.
    var recoveredSettings: String { path + "/recovered-settings.toml" }
    /// The encrypted key of the fabric that the node joined; see `FabricKeyEscrow`.
    var escrow: String { path + "/fabric.escrow" }
}

extension QuloudNode {
    /// Lets the schedules of these sets run, now that their files are back in place.
    ///
    /// - Throws: `Failure`.
    package static func noteRestored(sets: [String], _ configuration: Configuration) async throws {
        try await explained { try RestoreHold(DataDirectory(path: configuration.node.dataDirectory)).release(sets) }
    }
}
