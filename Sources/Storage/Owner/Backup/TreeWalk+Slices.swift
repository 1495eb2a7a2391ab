import QuloudCore

/// Where a walk stands at the end of a slice.
struct WalkPlace: Sendable {
    /// The first entry that is not in the manifest.
    let next: TreePath
    /// Of the entries before it.
    var counts: BackupProgress
    /// Of the last version of the database that is being read, which it may reuse.
    var borrowed: [Segment] = []
    /// Of databases that were read ahead of the walk.
    var earlyChunks: [ChunkID] = []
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
        let place = WalkPlace(
            next: file.walkStart ?? file.path, counts: file.walkStart == nil ? before : BackupProgress(),
            borrowed: borrowed)
        let spool = SegmentSpool(
            for: file.path, stamp: lastingStamp(of: file), log: checkpoints.log, catalog: context.catalog)
        return FileBreak(spool: spool) { [checkpoints] in
            checkpoints.slices.isDue
        } take: {
            try await self.endSlice(at: place)
        }
    }

    /// Adds the start of the file, as far as an interrupted backup has stored it and the file has not changed since.
    func resume(_ file: File, in spool: inout SegmentSpool) async throws {
        guard exceptions.usesCache, !exceptions.forcesReading, !exceptions.suspects.contains(file.system) else {
            return
        }
        for number in 0... {
            guard let earlier = try await checkpoints.log.progress(in: file.path, row: number),
                let stamp = earlier.stamp, volumes[file.entry.stamp].isUnchanged(file.entry.stamp, since: stamp),
                try await areStored(earlier.segments)
            else { return }
            spool.resume(with: earlier)
        }
    }

    /// The stamp by which a later backup recognises what is being read.
    private func lastingStamp(of file: File) -> FileStamp? {
        let stamp = file.entry.stamp
        guard exceptions.usesCache, stamp.size > 0, isSettled(stamp, of: file) else { return nil }
        return volumes[stamp].remembering(stamp)
    }
}
