import QuloudCore
import QuloudServices

extension Configuration {
    /// The backup sets, with their destinations resolved.
    package var sets: [BackupSet] { backups.map { BackupSet($0, stores: stores) } }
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
