import QuloudCore
import QuloudRuntime
import Synchronization

/// The last runs of each set. Nobody watches a scheduled backup, and the journal must name no file or command.
package final class RunLog: Sendable {
    package struct Entry: Codable, Sendable, Equatable {
        var set: String
        var run: BackupRun
    }

    static let perSetMax = 100
    static let runsMax = 2000
    /// The bytes of paths and reasons that are kept, besides those of each set's last snapshot.
    static let listedBytesMax = 256 << 10

    /// The oldest first.
    private let entries: Mutex<[Entry]>
    private let file: StateFile<[Entry]>?

    /// - Parameter directory: nil keeps nothing.
    package init(in directory: StateDirectory? = nil) {
        let remedy = "the next backup starts a new list of runs"
        var file = directory.map { StateFile<[Entry]>(json: "backup-runs.json", in: $0, remedy: remedy) }
        file?.sizeMax = 32 << 20
        self.file = file
        entries = Mutex(file?.readOrDiscard() ?? [])
    }

    /// The oldest first, also those under its former names.
    func runs(of set: BackupSet) -> [BackupRun] {
        entries.withLock { $0.filter { $0.set == set.name || set.formerNames.contains($0.set) }.map(\.run) }
    }

    func record(_ run: BackupRun, of set: String) throws(Failure) {
        try entries.withLock { (entries) throws(Failure) in
            var run = run
            // Retries, or a disk that is away for weeks, must not push out all else.
            if let index = entries.lastIndex(where: { $0.set == set }), case let last = entries[index].run,
                run.snapshot == nil, last.outcome == run.outcome, last.problem == run.problem
            {
                (run.times, run.firstAt) = ((last.times ?? 1) + 1, last.firstAt ?? last.startedAt)
                entries.remove(at: index)
            }
            entries = Self.kept(entries + [Entry(set: set, run: run)])
            try file?.write(entries)
        }
    }

    private static func kept(_ entries: [Entry]) -> [Entry] {
        var (counts, listed, listedBytes) = ([String: Int](), Set<String>(), 0)
        var kept: [Entry] = []
        for var entry in entries.reversed() where kept.count < runsMax {
            counts[entry.set, default: 0] += 1
            guard counts[entry.set, default: 0] <= perSetMax else { continue }
            if entry.run.snapshot != nil, !listed.insert(entry.set).inserted {
                for file in entry.run.failedFiles?.files ?? [] {
                    listedBytes += file.path.utf8.count + file.reason.utf8.count
                }
                if listedBytes > listedBytesMax { entry.run.failedFiles = nil }
            }
            kept.append(entry)
        }
        return kept.reversed()
    }
}
