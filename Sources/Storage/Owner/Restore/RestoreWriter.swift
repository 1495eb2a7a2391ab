import QuloudCore
import Synchronization

/// Nothing more can be written: the disk is full, or the helper is gone.
package struct RestoreStopped: Error, Sendable, Equatable {
    /// What could not be completed.
    package let path: TreePath
    package let reason: TreeError
}

/// Carries out the steps of a restore on the target tree. What fails is noted by its path, and the rest goes on.
///
/// In lanes: making small files is the system's work and filling large ones waits for chunks, so each goes on while the
/// other is held up. Only what comes after files, the end of a directory or a hard link, waits for both.
actor RestoreWriter {
    private enum Work: Sendable {
        case step(RestoreStep)
        /// All before it is done.
        case mark(Promise<Void>)
    }

    private let target: any RestoreTree
    /// Steps hold room in it until their turn comes; their content is bounded by the reader.
    private let stepGate = ByteGate(capacity: 8 << 20)
    private let (smallLane, largeLane) = (WorkQueue<Work>(), WorkQueue<Work>())
    private let afterFiles = WorkQueue<(step: RestoreStep, marks: [Promise<Void>])>()
    private let progress: ProgressMeter<RestoreProgress>
    private let remarks: RestoreRemarks
    private var small: [SmallFile] = []
    private var smallBytes = 0
    private var current: (path: TreePath, attributes: EntryAttributes, size: Int64, file: any RestoreFile)?
    /// How far the current file has been counted. Holes count too, as in a snapshot's size.
    private var countedEnd: Int64 = 0
    /// Why the current file cannot be completed.
    private var failed = false
    /// Paths that were not restored.
    private let missing = MissingPaths()

    private struct OriginalMissing: Error {
        let path: TreePath
    }

    init(
        target: any RestoreTree, progress: ProgressMeter<RestoreProgress>, remarks: RestoreRemarks
    ) {
        self.target = target
        self.progress = progress
        self.remarks = remarks
    }

    // MARK: What the reader finds out itself

    /// At once: it is there for whichever lane needs it first. A restore that ends early leaves some that are empty.
    /// `nil` when it cannot be made.
    /// - Parameter isAsked: it is part of what was selected, not only on the way there.
    nonisolated func makeDirectory(
        _ path: TreePath, isReset: Bool, isAsked: Bool = true
    ) async throws -> DirectoryOrigin? {
        do { return try await target.makeDirectory(path, isReset: isReset) } catch {
            try report(path, error == .taken && !isAsked ? await obstacle(at: path) : error)
            return nil
        }
    }

    /// Explains what blocks the way to the selection. It was not selected, so no option replaces it.
    private nonisolated func obstacle(at path: TreePath) async -> TreeError {
        var found = "is not a folder"
        if case .symlink(let text)? = try? await target.look(at: path)?.kind {
            found = "is now a symbolic link to \(PathText.text(text)), and a restore does not follow links"
        }
        return TreeError(
            .exists,
            "nothing below this path was restored: it \(found); move it away, or restore to another folder "
                + "with --to")
    }

    /// A folder has taken the place of a file or link.
    nonisolated func noteDisplaced(_ path: TreePath) {
        progress.update {
            $0.displaced += 1
            if $0.displacedPaths.count < RestoreProgress.failuresMax { $0.displacedPaths.append(path.bytes) }
        }
    }

    /// A file more, of so many bytes.
    nonisolated func expect(_ size: Int64) {
        progress.update {
            $0.totalFiles += 1
            $0.totalBytes += size
        }
    }

    /// In a directory that could not be made, of which that was said.
    nonisolated func skip(_ path: TreePath) {
        missing.insert(path)
        progress.update { $0.problems += 1 }
    }

    /// Whether it is known by now that the path is not restored.
    nonisolated func isMissing(_ path: TreePath) -> Bool { missing.contains(path) }

    /// A file whose content is there.
    /// - Parameter differences: what else is other than saved, and stays so.
    nonisolated func keep(_ path: TreePath, bytes: Int64, but differences: [String]) {
        progress.update {
            $0.files += 1
            $0.unchangedFiles += 1
            $0.bytes += bytes
        }
        if !differences.isEmpty { keep(path, with: differences) }
    }

    /// Takes the next step, when there is room for it.
    nonisolated func take(_ step: RestoreStep) async throws {
        try await stepGate.enter(step.footprint)
        switch step {
        case .small, .symlink, .special, .attributes: smallLane.put(.step(step))
        case .begin, .write, .kept, .zero, .reuse, .end: largeLane.put(.step(step))
        case .finishDirectory, .hardLink:
            let marks = [smallLane, largeLane].map { lane in
                let mark = Promise<Void>()
                lane.put(.mark(mark))
                return mark
            }
            afterFiles.put((step, marks))
        }
    }

    /// No more steps: `work` returns when all are carried out.
    nonisolated func close() {
        for lane in [smallLane, largeLane] { lane.close() }
        afterFiles.close()
    }

    /// Carries out what was taken until closed and done. Throws only when nothing more can be written.
    nonisolated func work() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.work(in: self.smallLane) { try await self.flush() } }
            group.addTask { try await self.work(in: self.largeLane) {} }
            group.addTask { try await self.workAfterFiles() }
            // Not `waitForAll`: that waits for the others, too, when one has failed and nobody stops them.
            for try await _ in group {}
        }
        try Task.checkCancellation()
        try await flush()
        try await target.sync()
        remarks.finish()
    }

    private func workAfterFiles() async throws {
        while let (step, marks) = await afterFiles.take().first {
            try Task.checkCancellation()
            for mark in marks { try await mark.value() }
            try await perform(step)
        }
    }

    /// - Parameter complete: carries out what the lane has gathered.
    private func work(in lane: WorkQueue<Work>, complete: () async throws -> Void) async throws {
        while let work = await lane.take().first {
            try Task.checkCancellation()
            switch work {
            case .step(let step): try await perform(step)
            case .mark(let mark):
                try await complete()
                mark.fulfil(.success(()))
            }
        }
    }

    private func perform(_ step: RestoreStep) async throws {
        stepGate.leave(step.footprint)
        switch step {
        case .small(let path, let attributes, let size, let content): try await add(path, attributes, size, content)
        case .finishDirectory(let path, let origin, let attributes, let isAsked):
            try await attempt(path) {
                let notes = try await target.finishDirectory(path, origin: origin, attributes: attributes)
                // What is made on the way to what was asked for need not be as it was: /home of another user, say.
                if isAsked { remark(path, notes) }
            }
        case .attributes(let path, let attributes):
            try await attempt(path) { remark(path, try await target.setAttributes(attributes, of: path)) }
        case .symlink(let path, let attributes, let text):
            try await attempt(path) {
                try await make(.symlink(target: text), path, attributes) {
                    try await target.makeSymlink(path, target: text, attributes: attributes)
                }
            }
        case .special(let path, let attributes, let special):
            try await attempt(path) {
                try await make(.special(special), path, attributes) {
                    try await target.makeSpecial(path, special, attributes: attributes)
                }
            }
        case .hardLink(let path, let original):
            try await attempt(path) {
                // What lies there under the original's name is something else.
                guard !missing.contains(original) else { throw OriginalMissing(path: original) }
                remark(path, try await target.makeHardLink(path, to: original))
            }
        case .begin(let path, let attributes, let size, let part):
            (failed, countedEnd) = (true, 0)
            try await attempt(path) {
                let file = try await target.makeFile(path, size: size, continuing: part)
                current = (path, attributes, size, file)
                failed = false
            }
        case .write(let segment, let slice): try await write(segment, slice)
        case .kept(let segment): count(upTo: segment.range.upperBound)
        case .zero(let range): try await fill { file in try await Self.clear(range, in: file) }
        case .reuse(let segment, let source): try await reuse(segment, from: source)
        case .end: try await endFile()
        }
    }

    /// Makes what is no file. One of the same kind that is there already stays, as a file would.
    private func make(
        _ kind: SourceEntry.Kind, _ path: TreePath, _ attributes: EntryAttributes,
        by making: () async throws -> [String]
    ) async throws {
        do {
            remark(path, try await making())
        } catch let error as TreeError where error.kind == .exists {
            guard let found = try? await target.look(at: path), found.kind == kind else { throw error }
            var isLink = false
            if case .symlink = kind { isLink = true }
            let differences = found.attributes.differences(from: attributes, isLink: isLink)
            if !differences.isEmpty { keep(path, with: differences) }
        }
    }

    /// Something of the current file, unless it failed before.
    private func fill(_ body: (any RestoreFile) async throws -> Void) async throws {
        guard !failed, let current else { return }
        do { try await body(current.file) } catch {
            failed = true
            try report(current.path, error, isKept: current.file.isKept)
        }
    }

    private func write(_ segment: Segment, _ awaited: AwaitedSlice) async throws {
        try await fill { file in
            let part = try await awaited.slice.content.value()
            try await file.write(
                part.storage, from: part.range.lowerBound, count: part.range.count, at: segment.fileOffset)
            count(upTo: segment.range.upperBound)
        }
    }

    /// Looked at again: somebody may have written to it since it was compared.
    private func reuse(_ segment: Segment, from source: ContentComparison) async throws {
        try await fill { file in
            guard let bytes = await source.bytes(of: segment) else { throw TreeError.isChanged }
            try await file.write(bytes, from: 0, count: bytes.count, at: segment.fileOffset)
            count(upTo: segment.range.upperBound)
        }
    }

    private static func clear(_ range: Range<Int64>, in file: any RestoreFile) async throws {
        let zeros = [UInt8](repeating: 0, count: Int(min(Int64(range.count), 1 << 20)))
        for offset in stride(from: range.lowerBound, to: range.upperBound, by: 1 << 20) {
            try await file.write(zeros, from: 0, count: Int(min(1 << 20, range.upperBound - offset)), at: offset)
        }
    }

    private func endFile() async throws {
        guard let file = current else { return }
        current = nil
        guard !failed else { return }
        try await attempt(file.path) {
            remark(file.path, try await file.file.finish(size: file.size, attributes: file.attributes))
            count(upTo: file.size)
            count(bytes: 0)
        }
    }

    private func add(
        _ path: TreePath, _ attributes: EntryAttributes, _ size: Int64,
        _ content: [(segment: Segment, slice: AwaitedSlice)]
    ) async throws {
        do {
            var bytes = [UInt8](repeating: 0, count: Int(size))
            for (segment, awaited) in content {
                let part = try await awaited.slice.content.value()
                guard segment.fileOffset + Int64(segment.length) <= size else { throw ManifestError.damaged }
                let start = Int(segment.fileOffset)
                bytes.replaceSubrange(start..<start + segment.length, with: part.bytes)
            }
            small.append(SmallFile(path: path, content: bytes, attributes: attributes))
            smallBytes += bytes.count
        } catch { try report(path, error) }
        if small.count >= 64 || smallBytes >= 1 << 20 { try await flush() }
    }

    private func flush() async throws {
        guard !small.isEmpty else { return }
        let files = small
        small = []
        smallBytes = 0
        for (file, result) in zip(files, await target.makeFiles(files)) {
            switch result {
            case .success(let notes):
                remark(file.path, notes)
                count(bytes: file.content.count)
            case .failure(let error): try report(file.path, error)
            }
        }
    }

    private func attempt(_ path: TreePath, _ work: () async throws -> Void) async throws {
        do { try await work() } catch { try report(path, error) }
    }

    private func count(upTo end: Int64) {
        guard end > countedEnd else { return }
        let more = end - countedEnd
        countedEnd = end
        progress.update { $0.bytes += more }
    }

    private func count(bytes: Int) {
        progress.update {
            $0.files += 1
            $0.bytes += Int64(bytes)
        }
    }

    private nonisolated func keep(_ path: TreePath, with differences: [String]) {
        let advice = target.overwrites ? "" : " (use --overwrite to correct that)"
        remark(path, ["already exists, with \(differences.joined(separator: ", "))\(advice)"])
    }

    /// What is not as it was saved, though it is there.
    nonisolated func remark(_ path: TreePath, _ notes: [String]) {
        guard !notes.isEmpty else { return }
        progress.update { $0.incomplete += 1 }
        remarks.tell(.incomplete, path, notes.joined(separator: "; "))
    }

    /// A full disk ends the restore; anything else is a problem of this path alone.
    /// - Parameter isKept: what was written of it waits for the next restore.
    nonisolated func report(_ path: TreePath, _ error: any Error, isKept: Bool = false) throws {
        if error is CancellationError { throw error }
        if let error = error as? TreeError, [.full, .unreachable].contains(error.kind) {
            throw RestoreStopped(path: path, reason: error)
        }
        missing.insert(path)
        let isTaken = error as? TreeError == .taken
        let kept = isKept ? "; the partial file is kept, and the next restore to this folder resumes it" : ""
        let isIrreplaceable = target.overwrites && isTaken
        let reason = isIrreplaceable ? "the existing entry cannot be replaced; move it away" : describe(error)
        let isDenied = (error as? TreeError)?.kind == .denied
        progress.update {
            $0.problems += 1
            if isTaken, !target.overwrites { $0.kept += 1 }
            if isDenied { $0.wasDenied = true }
            if $0.failures.count < RestoreProgress.failuresMax {
                $0.failures.append(.init(path: path.bytes, reason: reason))
            }
        }
        remarks.tell(.failed, path, reason + kept)
    }

    private nonisolated func describe(_ error: any Error) -> String {
        switch error {
        case let error as TreeError: error.description
        case let error as ChunkUnavailable:
            "not restored: no destination returned chunk \(error.chunk.short)"
                + (error.attempts.isEmpty ? "" : " (\(error.attempts.joined(separator: "; ")))")
        case let error as OriginalMissing:
            "not restored: it is a hard link to \(remarks.name(of: error.path)), which was not restored"
        case is SealError: "not restored: a chunk could not be decrypted as the manifest describes"
        default: "not restored: \(error)"
        }
    }
}

/// Paths that were not restored, as several tasks learn of them.
private final class MissingPaths: Sendable {
    private let paths = Mutex<Set<PathMark>>([])
    func insert(_ path: TreePath) { paths.withLock { _ = $0.insert(PathMark(path)) } }
    func contains(_ path: TreePath) -> Bool { paths.withLock { $0.contains(PathMark(path)) } }
}
