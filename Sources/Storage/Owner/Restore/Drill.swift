import QuloudCore

/// What a drill found.
package struct DrillResult: Sendable, Equatable {
    package var files = 0
    package var bytes: Int64 = 0
    /// Those of the files that are unchanged on this machine, and were compared byte by byte.
    package var compared = 0
    /// That did not come back, or not as they are.
    package var failed: [TreePath] = []
    /// From the beginning until the first file was whole.
    package var firstFile: Duration?
}

/// Restores files drawn at random as after the loss of this machine: list of files and content come from holders, whatever is kept here.
/// Nothing is written: what arrives is compared with the files that are there.
package struct Drill: Sendable {
    /// Larger ones are left out: a drill is to cost little, so that it is done often.
    package static let fileSizeMax: Int64 = 256 << 20

    private let context: OwnerContext
    private let tree: any SourceTree
    private let observer: Observer

    package init(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) {
        var settings = context.settings
        settings.usesKeptChunks = false
        self.context = context.forNewWork().with(settings)
        self.tree = tree
        self.observer = observer
    }

    package func run(_ snapshot: Snapshot, files count: Int) async throws -> DrillResult {
        let start = context.time.uptime
        var sample = DrillSample(count: count)
        try await ManifestReader(context).records(of: snapshot) { records in
            for case .file(let path, _, let size, _) in records where size > 0 && size <= Self.fileSizeMax {
                sample.note(path, draw: context.entropy.unit())
            }
        }
        let wanted = sample.files.sorted()
        guard !wanted.isEmpty else { return DrillResult() }
        let time = context.time
        let target = ComparingTree(tree, base: snapshot.base) { time.uptime - start }
        _ = try await Restore(context, target: target, observer: observer).run(snapshot, select: wanted)
        let outcome = target.outcome
        var result = DrillResult()
        result.files = outcome.whole.count
        result.bytes = outcome.bytes
        result.compared = outcome.compared
        result.firstFile = outcome.firstFile
        result.failed = wanted.filter { !outcome.whole.contains($0) }
        return result
    }
}
