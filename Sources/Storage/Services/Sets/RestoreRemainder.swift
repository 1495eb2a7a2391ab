import QuloudCore

/// What a restore in place has not brought back of a set whose schedule is on hold.
package struct RestoreRemainder: Codable, Sendable, Equatable {
    package var snapshot: String
    /// Entries that were not restored.
    package var count: Int
    /// The first of them. A folder stands for its content.
    package var paths: [RawText]
    /// Whether restoring `paths` is all that is left to do.
    package var isListed: Bool
    /// Why the first was not restored.
    package var reason: String
    package var needsRoot: Bool
    /// Another file has the name of one of them.
    package var needsOverwrite: Bool
    /// That restore chose owners by their names.
    package var mapsOwners: Bool

    /// The restore that brings back the rest.
    package var command: String {
        let options = (needsOverwrite ? ["--overwrite"] : []) + (mapsOwners ? ["--owners", "names"] : [])
        let named = isListed ? paths.map { Wording.argument(bytes: $0.bytes) } : []
        let words = ["quloud", "restore", String(snapshot.prefix(12))] + named + ["--to", "/"] + options
        return ((needsRoot ? ["sudo"] : []) + words).joined(separator: " ")
    }

    /// What is left after these paths have been restored without a problem; nil if nothing.
    func without(_ restored: [SystemPath]) -> RestoreRemainder? {
        guard isListed else { return self }
        var rest = self
        rest.paths.removeAll { path in restored.contains { path.bytes.isAt(orBelow: $0) } }
        rest.count -= paths.count - rest.paths.count
        if rest.paths.first != paths.first { rest.reason = "" }
        return rest.paths.isEmpty ? nil : rest
    }
}
