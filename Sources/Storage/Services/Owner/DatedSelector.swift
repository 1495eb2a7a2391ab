import QuloudCore

/// How people name a snapshot: "latest", "photos@latest", "photos@2026-11-01", "@2026-11-01T14:30", an id, or the beginning of one.
struct DatedSelector: Sendable, Equatable {
    /// The backup set; empty for all snapshots.
    let set: String
    /// What is behind the "@", or the whole.
    let moment: String

    init(_ text: String) {
        guard let at = text.lastIndex(of: "@") else { (set, moment) = ("", text); return }
        set = String(text[..<at])
        moment = String(text[text.index(after: at)...])
    }

    /// All that "latest" chooses from; empty when it does not say so.
    func latest(of all: [Snapshot]) -> [Snapshot] { moment == "latest" ? own(all) : [] }

    /// The newest of the set at that time.
    func newest(of all: [Snapshot]) throws(Failure) -> Snapshot {
        let own = own(all)
        guard let last = own.last else {
            throw Failure(
                .notFound, "backup set \(set) has no snapshots",
                hint: "run `quloud snapshots` to list the snapshots of each set")
        }
        if moment == "latest" { return last }
        guard let end = WallTime.span(moment)?.upperBound else {
            throw Failure(
                .usage, "\(moment) is not a valid date",
                hint: "use a form such as \(set)@latest, \(set)@2026-11-01 or \(set)@2026-11-01T14:30")
        }
        guard let found = own.last(where: { $0.createdAt < end }) else {
            throw Failure(
                .notFound, "there is no snapshot\(set.isEmpty ? "" : " of \(set)") from \(moment) or earlier",
                hint: "run `quloud snapshots` to list the snapshots")
        }
        return found
    }

    private func own(_ all: [Snapshot]) -> [Snapshot] { set.isEmpty ? all : all.filter { $0.notes.set == set } }
}
