import QuloudCore
import QuloudOwner
import QuloudServices

extension BackupSet {
    package init(_ backup: Configuration.Backup, stores: [Configuration.Store]) {
        self.init(name: backup.name, paths: backup.paths)
        schedule = try? Schedule(backup.schedule)
        (isSuspended, reach) = (backup.isSuspended, backup.reach(among: stores))
        formerNames = backup.formerNames
        excludes = backup.excludes
        excludeFile = backup.excludeFile
        leavesOut = LeftOut(
            filesAbove: backup.excludeLargerThan > 0 ? Int64(backup.excludeLargerThan) : nil,
            caches: backup.excludeCaches)
        (excludesIgnoreCase, locations) = (backup.excludeIgnoreCase, backup.readFrom)
        (takesBtrfsSnapshot, ignoresInodes) = (backup.btrfsSnapshot, backup.ignoreInode)
        dumps = backup.dumps.compactMap { try? DumpSource($0) }
        oneFileSystem = backup.oneFileSystem
        copiesDatabases = backup.databases
        tags = backup.tags
        vault = backup.vault
        quorum = backup.quorum > 0 ? backup.quorum : nil
        pieces = backup.pieces.isEmpty ? nil : .some(PieceCounts(backup.pieces))
        before = backup.before
        after = backup.after
        commandTimeout = backup.commandTimeout
        up = (try? RateRule(backup.up)) ?? RateRule()
        keep = backup.keep
    }
}
