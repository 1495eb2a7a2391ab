import QuloudCore
import QuloudServices

extension Configuration {
    /// The backup sets, with their destinations resolved.
    package var sets: [BackupSet] { backups.map { BackupSet($0, stores: stores) } }

    /// Before a command or the web UI adds a set, which takes over the snapshots that have its name.
    /// - Parameter isChosen: whether the owner has named its destinations.
    package func requireAdoptable(
        bySet name: String, isChosen: Bool, snapshots: () async throws -> [SnapshotReport]
    ) async throws {
        let renamed = backups.first { $0.formerNames.contains(name) }?.name
        guard !backups.contains(where: { $0.name == name }), renamed != nil || (!isChosen && !stores.isEmpty) else {
            return
        }
        let all: [SnapshotReport]
        do { all = try await snapshots() } catch {
            // A node that cannot list its snapshots can still be configured.
            if Failure(explaining: error).kind == .interrupted { throw error }
            return
        }
        try all.requireAdoptable(bySet: name, renamed: renamed, isChosen: isChosen)
    }

    /// For the values of `--to`. The file's own check would blame a line that was never saved.
    package func requireDestinations(_ names: [String]) throws(Failure) {
        var draft = Backup()
        draft.to = names
        guard let complaint = draft.complaints(aboutDestinationsAmong: stores).first else { return }
        let parts = names.flatMap { $0.split(separator: ",") }.map { "--to " + Wording.argument(String($0)) }
        throw Failure(
            .usage, "--\(complaint)",
            hint: parts.count > names.count
                ? "repeat the option for each destination: \(parts.joined(separator: " "))"
                : "run `quloud stores` to list the stores")
    }
}

extension Configuration.Backup {
    package func reach(among stores: [Configuration.Store]) -> Reach {
        guard !to.isEmpty else { return .everywhere }
        let ids = stores.filter { to.contains($0.name) }.compactMap { NodeID(hex: $0.id) }
        return .only(stores: Set(ids), members: to.contains(Reach.membersName))
    }

    /// What is wrong with `to`.
    func complaints(aboutDestinationsAmong stores: [Configuration.Store]) -> [String] {
        guard to.count <= Reach.namesMax else { return ["to names more than \(Reach.namesMax) destinations"] }
        let known = stores.map(\.name) + [Reach.membersName]
        return to.enumerated().compactMap { index, name in
            if to[..<index].contains(name) { return "to names \(quoted(name)) twice" }
            guard !known.contains(name) else { return nil }
            let advice =
                Suggestion.nearest(to: name, among: known).map { "did you mean \(quoted($0))?" }
                ?? "use \(known.map(quoted).joined(separator: " or "))"
            return "to names \(quoted(name)), which is not a store; \(advice)"
        }
    }
}
