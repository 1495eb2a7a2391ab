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

    /// Reads the name of a set as its latest snapshot.
    static func completing(_ text: String, among all: [Snapshot]) throws(Failure) -> String {
        guard !text.isEmpty, all.contains(where: { $0.notes.set == text || $0.notes.storedSet == text }) else {
            return text
        }
        if let other = all.first(where: { $0.id.description.hasPrefix(text.lowercased()) }) {
            throw Failure(
                .usage, "\(text) could mean the backup set or snapshot \(other.id.short)",
                hint: "write \(Wording.argument(text + "@latest")) or \(other.id.short)")
        }
        return text + "@latest"
    }

    /// All that "latest" chooses from when a path is given, which may be an object's; empty when it does not say so.
    func latest(of all: [Snapshot]) -> [Snapshot] {
        guard moment == "latest" else { return [] }
        let meant = all.filter { set.isEmpty || isOfSet($0) }
        return meant.partial + meant.complete
    }

    static func noSnapshots(of set: String) -> Failure {
        Failure(
            .notFound, "backup set \(set) has no snapshots",
            hint: "run `quloud snapshots` to list the snapshots of each set")
    }

    /// The newest of the set at that time.
    func newest(of all: [Snapshot], now: Timestamp) throws(Failure) -> Snapshot {
        let own = own(all)
        guard let last = own.last else { throw Self.noSnapshots(of: set) }
        if moment == "latest" { return last }
        let end: Timestamp
        do {
            let span = try WallTime.span(moment, now: now)
            // Times are shown in whole seconds, so a copied one must include its own snapshot.
            end = span.isEmpty ? Timestamp(seconds: span.lowerBound.seconds + 1) : span.upperBound
        } catch {
            throw Failure(
                .usage, "\"\(moment)\" \(error.complaint)",
                hint: "use a form such as \(set)@latest, \(set)@yesterday or \(set)@2026-11-01T14:30")
        }
        guard let found = own.last(where: { $0.createdAt < end }) else {
            throw Failure(
                .notFound, "there is no snapshot\(set.isEmpty ? "" : " of \(set)") from \(moment) or earlier",
                hint: "run `quloud snapshots` to list the snapshots")
        }
        return found
    }

    private func own(_ all: [Snapshot]) -> [Snapshot] {
        set.isEmpty ? all.ofFiles.finishedIfAny : all.filter(isOfSet).finishedIfAny
    }

    private func isOfSet(_ snapshot: Snapshot) -> Bool { snapshot.notes.set == set || snapshot.notes.storedSet == set }
}

extension Snapshot {
    package static let deviceTag = "device"

    /// It holds the image of a block device.
    var isOfDevice: Bool {
        notes.set.isEmpty && notes.tags.contains(Self.deviceTag)
            && roots.allSatisfy { $0.parent == .base && $0.name.suffix(4).elementsEqual(".img".utf8) }
    }

    /// Its set, or its folders if it has none.
    var seriesName: String { notes.set.isEmpty ? rootsText : notes.set }

    var rootsText: String {
        let folders = Wording.enumeration(roots.map { PathText.text(base.appending($0)) })
        return notes.pathListMark == nil ? folders : "a list of paths in \(folders)"
    }

    /// `seriesName`, with the host and paths that tell the groups of an imported set apart.
    func seriesName(among newest: [Snapshot]) -> String {
        let isOneOfSeveral = notes.importMark != nil && newest.count { $0.notes.set == notes.set } > 1
        return isOneOfSeveral ? "\(notes.set) (\(host): \(rootsText))" : seriesName
    }
}

extension [Snapshot] {
    /// A partial snapshot is "latest" only if there is nothing else.
    var finishedIfAny: [Snapshot] { complete.isEmpty ? self : complete }

    /// Nobody means a table or an object by "latest", unless there is nothing else.
    var ofFiles: [Snapshot] {
        let others = filter { !$0.isOfProgram }
        return others.isEmpty ? self : others
    }
}
