import QuloudCore
import QuloudOwner

/// A snapshot, and what the paths that somebody typed mean in it.
package struct SnapshotChoice: Sendable {
    package let snapshot: Snapshot
    package let paths: [TreePath]
    /// How many newer snapshots do not have them.
    var newer = 0
    /// It was named as the newest, which a catalog that is out of date cannot know.
    var isLatest = false

    static let noSnapshots = Failure(
        .notFound, "there are no snapshots yet", hint: "run `quloud backup FOLDER` to make one")

    /// - Parameters:
    ///   - selector: as for `named`; the latest is the newest that has all of the paths.
    ///   - typed: paths as they were typed.
    ///   - directory: where relative ones start: absolute.
    ///   - known: snapshots that the catalog may not have yet, to choose from instead.
    /// - Throws: `Failure` when no such snapshot has them.
    package static func making(
        _ selector: String, having typed: [RawText] = [], from directory: RawText = "/", of owner: OwnerService,
        among known: [Snapshot]? = nil
    ) async throws -> SnapshotChoice {
        let all = if let known { known } else { try await owner.context.catalog.allSnapshots() }
        let selector = try DatedSelector.completing(selector, among: all)
        let named = try self.named(selector, among: all, now: owner.context.time.now)
        var paths: [SnapshotPath] = []
        for text in typed { paths.append(await path(text, from: directory, owner.tree)) }
        let latest = paths.isEmpty ? [] : DatedSelector(selector).latest(of: all)
        var missing = typed.first
        for (newer, snapshot) in (latest.isEmpty ? [named] : latest.reversed()).enumerated() {
            let found = paths.isEmpty ? [] : try await owner.browser.find(paths, in: snapshot)
            let known = found.compactMap { $0 }
            // Every snapshot has the root folder.
            let isMeant = latest.isEmpty || !snapshot.isOfProgram || snapshot == named || !known.contains(.base)
            if known.count == found.count, isMeant {
                let isLatest = DatedSelector(selector).moment == "latest"
                return SnapshotChoice(snapshot: snapshot, paths: known, newer: newer, isLatest: isLatest)
            }
            missing = zip(typed, found).first { $0.1 == nil }?.0
        }
        if !latest.isEmpty {
            throw Failure(
                .notFound, "no snapshot contains \(typed.map(\.text).joined(separator: " and "))",
                hint: "a relative path starts at \(directory); run `quloud find -i NAME` to search by name")
        }
        throw Failure(
            .notFound, "\(missing?.text ?? "") is not in snapshot \(named.id.short)",
            hint: "run `quloud ls \(named.id.short)` to see its folders")
    }

    /// - Parameters:
    ///   - selector: see `DatedSelector`.
    ///   - command: lists those that there are.
    ///   - takesSetName: false where a set's name could be taken to mean all of its snapshots.
    static func named(
        _ selector: String, among all: [Snapshot], now: Timestamp, listing command: String = "quloud snapshots",
        takesSetName: Bool = true
    ) throws(Failure) -> Snapshot {
        let selector = takesSetName ? try DatedSelector.completing(selector, among: all) : selector
        guard let last = all.ofFiles.finishedIfAny.last else { throw noSnapshots }
        if selector == "latest" { return last }
        if selector.contains("@") { return try DatedSelector(selector).newest(of: all, now: now) }
        let matching = all.filter { $0.id.description.hasPrefix(selector.lowercased()) }
        guard let found = matching.first, !selector.isEmpty else {
            if !selector.isEmpty, all.contains(where: { $0.notes.set == selector }) {
                throw Failure(
                    .notFound, "\(selector) is a backup set, not a snapshot",
                    hint: "write \(Wording.argument(selector + "@latest")) for its newest snapshot")
            }
            throw Failure(.notFound, "there is no snapshot \(selector)", hint: "run `\(command)` to list the snapshots")
        }
        guard matching.count == 1 else {
            throw Failure(
                .notFound, "\(selector) matches the ids of \(matching.count) snapshots", hint: "give more of the id")
        }
        return found
    }

    private static func path(_ typed: RawText, from directory: RawText, _ tree: any SourceTree) async -> SnapshotPath {
        let directory = SystemPath.normalised(directory.bytes)
        let whole = typed.bytes.first == UInt8(ascii: "/") ? typed.bytes : directory + [UInt8(ascii: "/")] + typed.bytes
        return SnapshotPath(typed.bytes, from: directory, resolved: await tree.resolvePresent(whole))
    }
}
