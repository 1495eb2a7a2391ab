import QuloudCore

/// Compares the roots of a new snapshot with the last snapshots in which they were whole.
struct SourceCheck: Sendable {
    struct Result: Sendable {
        var marks: [ShrinkMark] = []
        var notes: [Note] = []
        /// Those of the marks that the walk has not counted as a problem already.
        var problems = 0
    }

    private let context: OwnerContext

    init(_ context: OwnerContext) { self.context = context }

    /// - Parameter lacksRoots: some folder that was named could not be read, so a root that is gone was not dropped on
    ///   purpose.
    /// - Parameter unlisted: folders whose entries could not be read.
    func run(_ new: Snapshot, after all: [Snapshot], lacksRoots: Bool, unlisted: Set<TreePath>) async throws -> Result {
        let set = new.notes.set
        guard let last = all.last(where: { $0.notes.set == set && (!set.isEmpty || $0.roots == new.roots) }) else {
            return Result()
        }
        let earlier = last.baselines(among: all) + [last]
        if earlier.count == 1, last.manifest == new.manifest { return Result() }
        // Taking a shrunken folder out of the set must not cost its last whole snapshot: only `accept` lets that go.
        let marked = earlier.flatMap { baseline in last.notes.shrinkMarks.compactMap { $0.root(in: baseline) } }
        let renamed = earlier.flatMap { Self.counterparts(of: new.roots, in: $0) }
        let dropped = marked.filter { root in !(new.roots + renamed).contains { $0.contains(root) || root.contains($0) }
        }
        let missing = Set(lacksRoots ? earlier.flatMap(\.roots) : dropped).subtracting(new.roots).sorted()
        let roots = new.roots + missing
        let former = earlier.map { Self.counterparts(of: roots, in: $0) }
        var result = Result()
        var before: [[ShrinkRule.Contents]] = []
        let unreadable = roots.map { root in Set(unlisted.filter(root.contains).map { Array(Self.path($0, in: root)) })
        }
        var watched = unreadable
        for (snapshot, roots) in zip(earlier, former) {
            let found = try await contents(of: roots, watching: watched, in: snapshot, &result)
            watched = zip(watched, found).map { $0.union($1.subfolders.keys) }
            before.append(found)
        }
        let after = try await contents(of: roots, watching: watched, in: new, &result)
        for (index, root) in roots.enumerated() {
            let marks = earlier.indices.map { number in
                let (baseline, root) = (earlier[number], former[number][index])
                let place = baseline.roots.firstIndex { $0.contains(root) || root.contains($0) }
                return ShrinkMark(baseline: baseline, root: place ?? 0)
            }
            guard
                let (number, loss) = ShrinkRule.loss(
                    since: before.map { $0[index] }, to: after[index],
                    isMarked: marks.contains(where: last.notes.shrinkMarks.contains), unreadable: unreadable[index])
            else { continue }
            let isUnreadable = !loss.subfolder.isEmpty && unreadable[index].contains(loss.subfolder)
            result.notes.append(Self.note(loss, in: root, earlier[number], isUnreadable: isUnreadable))
            let isProtected = result.marks.contains { $0.names(earlier[number]) }
            guard !result.marks.contains(marks[number]), !isProtected || result.marks.count < Self.marksMax else {
                continue
            }
            result.marks.append(marks[number])
            if !isUnreadable { result.problems += 1 }
        }
        return result
    }

    /// Marks are tags, and a snapshot has room for few. Beyond this, one mark stands for all roots of its snapshot.
    private static let marksMax = 4

    /// What each root was called in an earlier snapshot. Roots are stored resolved, so a link that now points to an
    /// empty folder looks like one root dropped and another added.
    private static func counterparts(of roots: [TreePath], in snapshot: Snapshot) -> [TreePath] {
        func isUnrelated(_ root: TreePath, to others: [TreePath]) -> Bool {
            !others.contains { $0.contains(root) || root.contains($0) }
        }
        let dropped = snapshot.roots.filter { isUnrelated($0, to: roots) }
        let added = roots.filter { isUnrelated($0, to: snapshot.roots) }
        guard dropped.count == added.count else { return roots }
        let renamed = Dictionary(zip(added, dropped), uniquingKeysWith: { $1 })
        return roots.map { renamed[$0] ?? $0 }
    }

    private func contents(
        of roots: [TreePath], watching watched: [Set<[UInt8]>], in snapshot: Snapshot, _ result: inout Result
    ) async throws -> [ShrinkRule.Contents] {
        var tallies = watched.map(FolderTally.init)
        do {
            var current = 0
            try await ManifestReader(context).records(of: snapshot) { records in
                for record in records {
                    guard let path = record.path else { continue }
                    if !roots[current].contains(path) {
                        guard let index = roots.firstIndex(where: { $0.contains(path) }) else { continue }
                        current = index
                    }
                    tallies[current].count(record, at: Self.path(path, in: roots[current]))
                }
            }
            return tallies.map { $0.finished() }
        } catch  where error is ChunkUnavailable || error is ManifestError {
            result.notes.append(
                Note(
                    .backupDoubtful, subject: "snapshot \(snapshot.id.short)",
                    "cannot read the snapshot's file list, so the check for shrunken folders used only its totals"))
            let share = ShrinkRule.Size(
                files: snapshot.files / max(snapshot.roots.count, 1),
                bytes: snapshot.bytes / Int64(max(snapshot.roots.count, 1)))
            return roots.map { ShrinkRule.Contents(size: snapshot.roots.contains($0) ? share : ShrinkRule.Size()) }
        }
    }

    private static func path(_ path: TreePath, in root: TreePath) -> ArraySlice<UInt8> {
        path.bytes.dropFirst(root.bytes.count + 1)
    }

    private static func note(
        _ loss: ShrinkRule.Loss, in root: TreePath, _ baseline: Snapshot, isUnreadable: Bool
    ) -> Note {
        let folder = PathText.text(SystemPath.normalised(SystemPath().appending(root) + "/".utf8 + loss.subfolder))
        func text(_ size: ShrinkRule.Size) -> String {
            size.files == 0 ? "no files" : "\(Wording.count(size.files, "file")) (\(Wording.bytes(size.bytes)))"
        }
        return Note(
            .backupDoubtful, subject: folder,
            "the folder has \(text(loss.after)), but had \(text(loss.before)) in snapshot \(baseline.id.short); "
                + (isUnreadable ? "that snapshot is kept" : "is the disk mounted?")
        )
    }
}
