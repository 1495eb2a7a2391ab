import QuloudCore

/// Where a walk stands at the end of a slice.
struct WalkPlace: Sendable {
    /// The first entry that is not in the manifest.
    let next: TreePath
    /// Of the entries before it.
    var counts: BackupProgress
    /// Set if `next` is being read.
    var file: OpenFile?
    /// Of databases that were read ahead of the walk.
    var earlyChunks: [ChunkID] = []

    struct OpenFile: Sendable {
        /// See `FileBreak.take`.
        let runs: ArraySlice<PendingSegment>
        /// nil if a later backup cannot continue it.
        let stamp: FileStamp?
        /// Of the file's last version, which it may reuse.
        let borrowed: [Segment]
    }
}

extension TreeWalk {
    func endSlice(at place: WalkPlace) async throws {
        try await bundle.close()
        try await flush(all: true)
        var place = place
        place.counts = withoutEarly(place.counts)
        place.earlyChunks = try await earlyChunks()
        try await checkpoints.endSlice(at: place, annex: annex)
        // A prune may have run meanwhile.
        stored = []
    }

    func breaks(in file: File, borrowing borrowed: [Segment] = []) -> FileBreak {
        var before = progress.value
        before.files -= 1
        return FileBreak { [checkpoints] in
            checkpoints.slices.isDue
        } take: { [before] runs, stamp in
            if let start = file.walkStart { return try await self.endSlice(before: start, keeping: runs, borrowed) }
            let open = WalkPlace.OpenFile(runs: runs, stamp: await self.lasting(stamp, of: file), borrowed: borrowed)
            try await self.endSlice(at: WalkPlace(next: file.path, counts: before, file: open))
        }
    }

    /// The start of the file, if an interrupted backup has stored it and the file has not changed since.
    func earlierProgress(in file: File) async throws -> [Segment] {
        guard exceptions.usesCache, !exceptions.forcesReading, !exceptions.suspects.contains(file.system),
            let earlier = await checkpoints.log.takeProgress(in: file.path),
            volumes[file.entry.stamp].isUnchanged(file.entry.stamp, since: earlier.stamp)
        else { return [] }
        return try await areStored(earlier.segments) ? earlier.segments : []
    }

    /// The stamp by which a later backup recognises what is being read.
    private func lasting(_ stamp: FileStamp?, of file: File) -> FileStamp? {
        guard exceptions.usesCache, let stamp, stamp == file.entry.stamp, stamp.size > 0, isSettled(stamp, of: file)
        else {
            return nil
        }
        return volumes[stamp].remembering(stamp)
    }
}
