import QuloudCore

/// Compares files with what is there, and orders the content that differs.
extension RestoreReader {
    /// What becomes of the segments of a large file.
    enum LargeFile {
        case none
        /// Nothing is wanted of it, or it failed already.
        case skipped
        /// As far as it was read, all of it is there.
        case same(SameFile)
        case written(from: ContentComparison?, isPart: Bool, size: Int64)
    }

    func restore(_ file: SavedFile) async throws {
        if !isCounted { writer.expect(file.size) }
        guard mayBeThere(file.path) else { return try await make(file) }
        let found: FoundEntry?
        do { found = try await target.look(at: file.path) } catch {
            current = .skipped
            return try writer.report(file.path, error)
        }
        guard let found else { return try await make(file) }
        guard let content = found.file, target.overwrites || found.size == file.size else {
            return target.overwrites ? try await make(file) : try leave(file)
        }
        current = .same(SameFile(file, found: found, content: content))
        try await take(file.segments)
        if file.isSmall { try await endFile() }
    }

    /// Makes a file where nothing is in the way, from what an interrupted restore left, if there is such.
    private func make(_ file: SavedFile) async throws {
        if file.isSmall { return try await small(file) }
        let part = mayBeThere(file.path) ? await target.part(of: file.path) : nil
        try await writer.take(.begin(file.path, file.attributes, size: file.size, part: part))
        current = .written(from: part.map { ContentComparison($0) }, isPart: true, size: file.size)
        try await take(file.segments)
    }

    private func small(_ file: SavedFile) async throws {
        var content: [(Segment, AwaitedSlice)] = []
        for segment in file.segments { content.append((segment, try await slice(of: segment))) }
        try await writer.take(.small(file.path, file.attributes, size: file.size, content))
    }

    /// Something else is there, and stays.
    private func leave(_ file: SavedFile) throws {
        current = .skipped
        occupied.insert(PathMark(file.path))
        try writer.report(file.path, TreeError.taken)
    }

    /// Content of the current file.
    func take(_ segments: [Segment]) async throws {
        for segment in segments {
            if case .same(var same) = current {
                if await same.has(segment) { current = .same(same) } else { try await differs(same) }
            }
            guard case .written(let source, let isPart, let size) = current else { continue }
            try await write(segment, from: source, isPart: isPart, size: size)
        }
    }

    /// What was the same so far is taken from what is there; the rest is compared run by run.
    private func differs(_ same: SameFile) async throws {
        let file = same.file
        guard target.overwrites else { return try leave(file) }
        if file.isSmall {
            current = .none
            return try await small(file)
        }
        let part = await target.part(of: file.path)
        try await writer.take(.begin(file.path, file.attributes, size: file.size, part: part))
        let source = part.map { ContentComparison($0) } ?? same.comparison
        current = .written(from: source, isPart: part != nil, size: file.size)
        try await takeAgain(same.count, of: file)
    }

    /// The first segments of a file. Those behind its first record are read from the manifest once more.
    private func takeAgain(_ count: Int, of file: SavedFile) async throws {
        guard count > file.segments.count else { return try await take(Array(file.segments.prefix(count))) }
        var cursor = try await reread(file.original)
        var remaining = count
        while remaining > 0 {
            try Task.checkCancellation()
            guard let segments = try await cursor.next() else { throw ManifestError.damaged }
            try await take(Array(segments.prefix(remaining)))
            remaining -= segments.count
        }
    }

    private func write(_ segment: Segment, from source: ContentComparison?, isPart: Bool, size: Int64) async throws {
        if isPart, var part = source {
            let end = segment.fileOffset + Int64(segment.length)
            try await clear(&part, upTo: segment.fileOffset, thenAt: end)
            current = .written(from: part, isPart: true, size: size)
        }
        if let source, await source.has(segment) {
            return try await writer.take(isPart ? .kept(segment) : .reuse(segment, source))
        }
        try await writer.take(.write(segment, try await slice(of: segment)))
    }

    /// What an interrupted restore left may be of another version, with data where this one has a hole.
    private func clear(_ part: inout ContentComparison, upTo next: Int64, thenAt end: Int64) async throws {
        for range in await part.data(upTo: next, thenAt: end) { try await writer.take(.zero(range)) }
    }

    func endFile() async throws {
        let ended = current
        current = .none
        switch ended {
        case .none, .skipped: break
        case .written(let source, let isPart, let size):
            if isPart, var part = source { try await clear(&part, upTo: size, thenAt: size) }
            try await writer.take(.end)
        case .same(var same):
            if await same.hasEnd(), !isShared(same) { return try await keep(same) }
            try await differs(same)
            try await endFile()
        }
    }

    /// Its attributes are to change, and it has other names, maybe outside of what is restored: it becomes a file of its own.
    private func isShared(_ same: SameFile) -> Bool {
        target.overwrites && same.found.links > 1 && !same.differences.isEmpty
    }

    /// A file whose content is there, whatever it is called besides.
    private func keep(_ same: SameFile) async throws {
        let (path, differences) = (same.file.path, same.differences)
        if await same.isDatabase() { writer.remark(path, await target.setAsideLogs(of: path)) }
        guard !differences.isEmpty, target.overwrites else {
            return writer.keep(path, bytes: same.file.size, but: differences)
        }
        try await writer.take(.attributes(path, same.file.attributes))
        writer.keep(path, bytes: same.file.size, but: [])
    }
}
