import QuloudCore

package struct SnapshotReport: Codable, Sendable, Equatable {
    package var id: String
    package var createdAt: Int64
    package var label: String
    package var host: String
    /// The absolute paths that were backed up.
    package var roots: [RawText]
    package var files: Int
    package var directories: Int
    package var bytes: Int64
    package var problems: Int
    /// The backup set; empty if there is none. For a partial snapshot, "partial@" comes before it.
    package var set = ""
    package var tags: [String] = []
    package var isPinned = false
    /// Where its files are to be: the ids of stores, and "@members" for the network. Absent for everywhere.
    package var to: [String]?
    /// True if it has only what an unfinished backup had read so far; otherwise absent.
    package var isPartial: Bool?
    /// True if `quloud rewrite` has removed entries from it.
    package var isRewritten: Bool?
    /// Retention keeps it until then, because unusually much of its content is missing from the next snapshot.
    package var hold: Held?
    /// Why it may lack files, or good versions of them, that an earlier snapshot has; nil if nothing suggests that.
    package var doubts: [SourceWarning.Cause]?

    package struct Held: Codable, Sendable, Equatable {
        package var until: Int64
        /// What the next snapshot lacks.
        package var files: Int
        package var bytes: Int64
    }
}

extension SnapshotReport {
    init(_ snapshot: Snapshot) {
        self.init(
            id: snapshot.id.description, createdAt: snapshot.createdAt.milliseconds, label: snapshot.label,
            host: snapshot.host,
            roots: snapshot.roots.map { RawText(bytes: snapshot.base.appending($0)) },
            files: snapshot.files, directories: snapshot.directories, bytes: snapshot.bytes,
            problems: snapshot.problems, set: snapshot.notes.storedSet, tags: snapshot.notes.shownTags,
            isPinned: snapshot.notes.isPinned)
        if case .only(let stores, let members) = snapshot.notes.reach {
            to = stores.sorted().map(\.description) + (members ? [Reach.membersName] : [])
        }
        isPartial = snapshot.notes.isPartial ? true : nil
        isRewritten = snapshot.notes.isRewritten ? true : nil
        hold = snapshot.notes.hold.map { Held(until: $0.until.milliseconds, files: $0.files, bytes: $0.bytes) }
        doubts = snapshot.notes.shrinkMarks.isEmpty ? nil : snapshot.notes.shrinkMarks.map(\.cause)
    }
}

extension [SnapshotReport] {
    /// Before a set takes a name: its retention policy would forget the snapshots that a removed set has left.
    package func requireNone(ofSet name: String) throws(Failure) {
        guard contains(where: { $0.set == name }) else { return }
        throw Failure(
            .usage, "there are snapshots of another set named \(name); nothing was changed",
            hint: "choose another name, or forget those snapshots first")
    }

    /// Before a set is added. It takes over the snapshots that have its name, and sends them to its destinations.
    /// - Parameters:
    ///   - renamed: the present name of a set that had this one before.
    ///   - isChosen: whether the owner has named the new set's destinations.
    package func requireAdoptable(bySet name: String, renamed: String?, isChosen: Bool) throws(Failure) {
        let own = filter { $0.set == name }
        if let renamed, !own.isEmpty {
            throw Failure(
                .usage, "snapshots of \(renamed) still have its former name, \(name); nothing was changed",
                hint: "choose another name, or wait until `quloud snapshots` lists them under \(renamed)")
        }
        guard !isChosen, own.contains(where: { $0.to != nil }) else { return }
        throw Failure(
            .usage,
            "an earlier set named \(name) has left snapshots that go only to some destinations, and the new set would "
                + "send them everywhere; nothing was changed",
            hint: "choose another name, or choose the destinations: with --to, which may be @everywhere, or by "
                + "clicking them in the web UI")
    }
}
