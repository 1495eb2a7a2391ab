import QuloudCore

/// Decides which changes of a source are worth an alarm, and when the alarm ends.
enum WarningRule {
    /// Fewer files are all replaced or deleted in the course of ordinary work.
    private static let manyFiles = 10

    /// What is wrong with a root, if anything.
    /// - Parameters:
    ///   - whole: the change of the whole series.
    ///   - usual: for the series.
    static func cause(ofRoot change: ContentChange, whole: ContentChange, usual: ContentAmount) -> SourceWarning.Cause?
    {
        if isEmptied(change) || hasLostFiles(change) { return .lost }
        if hasCollapsed(change), HoldRule.hasLostUnusuallyManyBytes(change, usual) { return .lost }
        return hasLostMany(change) && HoldRule.hasLostUnusuallyManyFiles(whole, usual) ? .replaced : nil
    }

    /// - Parameter hasOutput: the command that writes the file has printed something.
    static func isFailedDump(_ change: ContentChange, hasOutput: Bool) -> Bool {
        change.before.bytes >= (hasOutput ? 1 << 10 : 64 << 10) && isStub(change) && change.hasLostMostBytes
    }

    /// A dump of an empty database still has a heading, and its program may have recreated all tables.
    /// - Parameter isNamed: the owner has asked for this very database. Other ones may be caches, which shrink at times.
    static func isEmptiedDatabase(_ change: ContentChange, isNamed: Bool) -> Bool {
        let (least, divisor): (Int64, Int64) = isNamed ? (1 << 10, 2) : (32 << 10, 4)
        let hasShrunk = change.before.bytes >= least && change.after.bytes < change.before.bytes / divisor
        return (hasShrunk || isEmptied(change)) && change.hasLostMostBytes
    }

    /// Whether a file that is now a stub was most of its series. Then it matters, whatever its name or origin.
    static func isEmptiedMainFile(_ change: ContentChange, whole: ContentChange) -> Bool {
        isFailedDump(change, hasOutput: false) && change.before.bytes > whole.before.bytes / 2
            && whole.after.bytes < whole.before.bytes / 2
    }

    /// Whether a warning still holds, by the change since its baseline.
    static func persists(_ cause: SourceWarning.Cause, _ change: ContentChange) -> Bool {
        switch cause {
        // Other files do not make up for the missing ones.
        case .lost: isEmptied(change) || hasCollapsed(change) || hasLostMany(change)
        case .replaced, .unreadable, .unmounted: change.hasLostMostFiles
        case .dumpFailed: change.after.bytes < change.before.bytes / 2 && change.hasLostMostBytes
        case .damaged: change.vanished.bytes > 0
        case .empty, .device, .subvolume, .mountSkipped, .liveServer: false
        }
    }

    /// The same for a mark whose details were lost with the catalog, or that release 0.3.0 made.
    static func persists(inRoot change: ContentChange) -> Bool {
        change.vanished.files > change.before.files / 20 || change.vanished.bytes > change.before.bytes / 20
    }

    private static func isEmptied(_ change: ContentChange) -> Bool {
        change.after.files == 0 && change.hasLostMostFiles
    }

    private static func hasLostFiles(_ change: ContentChange) -> Bool {
        hasLostMany(change) && change.after.files <= change.before.files / 2
    }

    private static func hasLostMany(_ change: ContentChange) -> Bool {
        change.before.files >= manyFiles && change.hasLostMostFiles
    }

    private static func hasCollapsed(_ change: ContentChange) -> Bool {
        change.hasLostMostBytes && change.after.bytes <= change.before.bytes / 10
    }

    private static func isStub(_ change: ContentChange) -> Bool { change.after.bytes < change.before.bytes / 20 }
}
