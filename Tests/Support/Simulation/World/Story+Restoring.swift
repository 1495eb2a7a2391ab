import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Synchronization

/// Restores, which return exactly what was backed up or say what they cannot.
extension Story {
    func restoreOne() async {
        guard let snapshots = try? await owner.context().catalog.snapshots(), !snapshots.isEmpty,
            let snapshot = world.plot({ $0.one(of: snapshots) })
        else { return }
        await inFamine(0.5) { await self.restore(snapshot) }
    }

    /// Sometimes most holders are away meanwhile, or all; or those that are honest.
    func inFamine(_ odds: Double, _ body: () async -> Void) async {
        let away = world.plot { draw -> [HolderProcess] in
            guard draw.chance(odds) else { return [] }
            if !world.profile.liars.isEmpty, draw.chance(0.5) { return world.holders.filter { $0.lie == nil } }
            let first = draw.index(world.holders.count)
            let turned = world.holders[first...] + world.holders[..<first]
            return Array(turned.dropFirst(draw.int(0...world.profile.quorum - 1)))
        }
        await without(away, body)
    }

    /// With these holders away.
    func without(_ away: [HolderProcess], _ body: () async -> Void) async {
        if !away.isEmpty { world.tally.fault("holders away") }
        for holder in away { holder.crash() }
        await body()
        for holder in away { await holder.start() }
    }

    /// 8: exactly what was backed up, or the name of what is not.
    @discardableResult
    func restore(_ snapshot: Snapshot, into target: InMemoryTree = InMemoryTree()) async -> Bool {
        let notes = Notes()
        let observer = observer(notes)
        let result = await owner.perform("restore") { owner in
            try await owner.restore(
                snapshot, [], into: target.restoring(into: "/out"), observer: observer, namedMax: .max)
        }
        ended("restore", result)
        guard let progress = try? result.get() else { return false }
        world.tally.state("restore: problems", progress.problems)
        guard let expected = kept[snapshot.id] else { return true }
        let found = target.sketch("/out")
        for (path, sketch) in expected.sketch.sorted(by: { $0.key < $1.key })
        where !expected.blurred.contains(path) && found[path] != sketch && !isBlurredLink(sketch, expected) {
            if notes.name(path) || expected.lacks(path) || isFirstNameLeft(sketch, found[path], expected) { continue }
            world.oracle.violate(
                .restoreExact, "\(path) of \(snapshot.id.short): \(Self.difference(sketch, found[path]))")
        }
        for path in found.keys where expected.sketch[path] == nil && !expected.blurred.contains(path) {
            world.oracle.violate(.restoreExact, "\(path) was not in \(snapshot.id.short)")
        }
        for (path, sketch) in found where expected.blurred.contains(path) && sketch.kind == .file {
            // What changed while it was read is named, and may be of two moments.
            if notes.name(path) || expected.said.name("/" + path) || files.had(sketch.content, at: path) { continue }
            world.oracle.violate(
                .restoreExact, "\(path) of \(snapshot.id.short) has a content that it never had")
        }
        return progress.problems == 0
    }

    /// The first of its names could not be read, and so another one came first.
    func isFirstNameLeft(
        _ wanted: InMemoryTree.Sketch, _ found: InMemoryTree.Sketch?, _ expected: Kept
    ) -> Bool {
        guard let first = wanted.linkedTo, expected.lacks(first) else { return false }
        return found?.content == wanted.content
    }

    /// Which name of a file comes first may have changed with another one.
    func isBlurredLink(_ sketch: InMemoryTree.Sketch, _ expected: Kept) -> Bool {
        sketch.kind == .file && !expected.blurred.isEmpty && expected.sketch.values.contains { $0.linkedTo != nil }
    }

    private static func difference(_ wanted: InMemoryTree.Sketch, _ found: InMemoryTree.Sketch?) -> String {
        guard let found else { return "is missing, and nothing says so" }
        if wanted.content != found.content {
            return "\(found.content.count) bytes instead of \(wanted.content.count), or others"
        }
        return "differs in kind, attributes, holes or links"
    }
}
