import QuloudCore

/// What the backups of one series may spend on moving files. A backup knows only at its end how much has changed, but
/// must choose its bundles before the walk, so it spends what earlier ones have earned.
struct RebundleAccount: Observation, Equatable {
    static let kind = ObservationKind.rebundling
    /// So many bytes must change for each file that a survey reads, so that a small set never pays for a large cache.
    private static let changedBytesPerFile: Int64 = 16

    /// Bytes that may move.
    private(set) var credit: Int64 = 0
    /// Bytes that have yet to change before the next survey.
    private var untilSurvey: Int64 = 1

    init() {}

    var isSurveyDue: Bool { credit > 0 && untilSurvey == 0 }

    mutating func noteSurvey(ofFiles count: Int) { untilSurvey = max(1, Int64(count) * Self.changedBytesPerFile) }

    mutating func noteBackup(changed: Int64, moved: Int64) {
        credit = max(0, credit + RebundleRule.credit(forChanged: changed) - moved)
        untilSurvey = max(0, untilSurvey - changed)
    }

    init(from reader: inout WireReader) throws(WireError) {
        credit = try reader.integer()
        untilSurvey = try reader.integer()
    }

    func write(to writer: inout WireWriter) {
        writer.put(credit)
        writer.put(untilSurvey)
    }
}
