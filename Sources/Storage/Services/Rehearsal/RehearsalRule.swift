import QuloudCore

/// When a destination is rehearsed, in which form, and for how long a pass counts.
enum RehearsalRule {
    static let interval = DailyHour.day * 90
    /// Leaves time for a disk that is plugged in only now and then.
    static let validity = DailyHour.day * 120
    /// With the daily hour, that is the next day.
    private static let retryAfter = DailyHour.day / 2
    /// Up to this size, the full form costs about as much as the light one may.
    private static let fullChunksMax = 20_000
    private static let fullSnapshotsMax = 500

    /// - Parameter deadline: see `OwnerContext.routineDeadline`. The first rehearsal does not wait for the daily hour.
    static func isDue(_ record: RehearsalRecord, now: Timestamp, deadline: Timestamp) -> Bool {
        dueAt(record, now: now).map { $0 <= deadline } ?? true
    }

    /// nil for at once.
    static func dueAt(_ record: RehearsalRecord, now: Timestamp) -> Timestamp? {
        guard let problem = record.obstacle ?? record.failure else {
            return record.pass?.at.ifPast(at: now)?.advanced(by: interval)
        }
        return problem.at.ifPast(at: now)?.advanced(by: retryAfter)
    }

    static func form(after record: RehearsalRecord, chunks: Int, snapshots: Int) -> RehearsalForm {
        let isSmall = chunks <= fullChunksMax && snapshots <= fullSnapshotsMax
        return isSmall || record.failure?.form == .full ? .full : .light
    }

    static func state(of record: RehearsalRecord, now: Timestamp) -> RehearsalStatus.State {
        if record.failure != nil { return .failed }
        if record.obstacle != nil { return .unfinished }
        guard let pass = record.pass else { return .untried }
        return pass.at.isWithin(validity, before: now) ? .passed : .expired
    }
}

extension RehearsalRecord {
    mutating func note(_ new: Pass) {
        obstacle = nil
        // The light form may not have looked at what the full one found.
        guard new.form == .full || failure?.form != .full else { return }
        (pass, failure) = (new, nil)
    }

    mutating func note(failure new: Problem) {
        let form = failure?.form == .full ? .full : new.form
        (failure, obstacle) = (new, nil)
        failure?.form = form
    }
}
