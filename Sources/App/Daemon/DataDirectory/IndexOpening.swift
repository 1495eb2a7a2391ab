import Glibc
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudPresentation
import QuloudSQLite
import QuloudSystem

/// Opens the holder's index, whatever became of it: checked after an unclean stop, moved aside when it is damaged, and made
/// anew from the blobs when there is none.
package struct IndexOpening: Sendable {
    let directory: DataDirectory
    let time: any TimeSource
    let openIndex: @Sendable (String) async throws -> SQLiteChunkIndex
    let log: @Sendable (Note) -> Void

    /// - Parameter openIndex: opens the database at a path, or makes it.
    package init(
        directory: DataDirectory, time: any TimeSource = SystemTime(),
        openIndex: @escaping @Sendable (String) async throws -> SQLiteChunkIndex = {
            try await SQLiteChunkIndex.open(at: $0)
        },
        log: @escaping @Sendable (Note) -> Void
    ) {
        self.directory = directory
        self.time = time
        self.openIndex = openIndex
        self.log = log
    }

    package struct Opened: Sendable {
        package let index: SQLiteChunkIndex
        /// Rows may be missing: SQLite drops the end of its log from the first wrong bit on, and finds the rest sound.
        package let mayLackRows: Bool
        /// Its pages have not been checked yet.
        var isUnchecked = false
    }

    /// - Parameter lateCheck: for a holder that can serve while a large index is checked.
    package func open(with lateCheck: LateCheck? = nil) async throws -> Opened {
        let wasReplaced = directory.indexClosed.predates(directory.index)
        let wasClosed = try directory.indexClosed.take() && !wasReplaced
        guard directory.hasIndex else {
            try startAnew()
            return Opened(index: try await openIndex(directory.index), mayLackRows: true)
        }
        do {
            let isUnchecked = !wasClosed && !directory.isRebuilding && lateCheck?.postpones(directory.index) == true
            let index = try await checked(unless: wasClosed || isUnchecked)
            let isWhole = try await index.storeID() != nil && !directory.isRebuilding
            return Opened(index: index, mayLackRows: !wasClosed || !isWhole, isUnchecked: isUnchecked)
        } catch ChunkIndexError.damaged(let what) {
            let text = "the index is damaged; moving it aside and rebuilding it from the blobs: \(what)"
            log(Note(.indexDamaged, subject: directory.index, text))
            try startAnew()
            return Opened(index: try await openIndex(directory.index), mayLackRows: true)
        }
    }

    private func checked(unless isSpared: Bool) async throws -> SQLiteChunkIndex {
        let index = try await openIndex(directory.index)
        do {
            if !isSpared {
                try await ClosedMark.checking(directory.index, log) { try await index.checkIntegrity() }
            }
            // What the first reads would stumble over is found here.
            _ = try await (index.storeID(), index.usage(), index.someHoldings())
            return index
        } catch {
            try? await index.close()
            throw error
        }
    }

    /// The mark comes first: an index that is there without it is taken for whole.
    private func startAnew() throws {
        do {
            try AtomicFile.write([], to: Array(directory.rebuildMark.utf8), permissions: 0o600)
            // The log of a lost database must not be taken for the new one's.
            let aside = "\(directory.index).damaged-\(time.now.milliseconds)"
            for suffix in ["", "-wal", "-shm"] where FileAccess.exists(directory.index + suffix) {
                guard rename(directory.index + suffix, aside + suffix) == 0 else { throw Errno(errno, "rename") }
            }
        } catch {
            throw Failure(
                .failed, "cannot move \(directory.index) aside: \(error)",
                hint: "check the disk and the folder's permissions")
        }
    }

    /// - Parameter id: for an index whose medium does not give it the store's id.
    package func storeIndex(_ opened: Opened, of id: StoreID? = nil) -> StoreIndex {
        let index = opened.index
        return StoreIndex(index, directory.isRebuilding ? .new : opened.mayLackRows ? .mayLackRows : .whole) {
            guard opened.mayLackRows else { return }
            if let id, try await index.storeID() == nil { try await index.belong(to: id) }
            _ = try AtomicFile.remove(Array(directory.rebuildMark.utf8))
        } close: { isWhole in
            await directory.indexClosed.closing(isWhole: isWhole) { try await index.close() }
        }
    }

    /// `HolderHost.completeIndex`, with its progress and its result in the log.
    func complete(_ host: HolderHost) async throws {
        let isRebuilding = directory.isRebuilding
        let doing = isRebuilding ? "rebuilding the index from the blobs" : "checking the index against the blobs"
        let done = isRebuilding ? "rebuilt the index from the blobs" : "checked the index against the blobs"
        let (context, time) = (host.context, host.context.time)
        let start = time.uptime
        let meter = ProgressMeter(Adoption(), time: time, every: .seconds(10)) { [directory, log] sum in
            guard sum != Adoption() else { return }
            let chunks = HumanText.count(sum.adopted, "chunk")
            log(Note(.indexRebuilding, subject: directory.index, "\(doing): \(chunks) added so far"))
        }
        let found = try await host.completeIndex { sum, share in
            meter.update { $0 = sum }
            if context.mayLackRows { context.indexCheck.set(share) }
        }
        guard found != Adoption() else { return }
        let took = HumanText.duration(time.uptime - start)
        let (chunks, damaged) = (
            HumanText.count(found.adopted, "chunk"), HumanText.count(found.quarantined, "damaged blob")
        )
        log(
            Note(
                found.quarantined + found.unreadable > 0 ? .indexGaps : .indexRebuilt, subject: directory.index,
                "\(done) in \(took): \(chunks) added, \(damaged), \(found.unreadable) unreadable"))
    }
}
