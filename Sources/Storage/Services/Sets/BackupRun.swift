import QuloudCore

/// One backup of a set, or one that did not take place.
package struct BackupRun: Codable, Sendable, Equatable {
    package enum Outcome: String, Codable, Sendable, CaseIterable { case complete, partial, failed, skipped, stopped }

    package struct Destination: Codable, Sendable, Equatable {
        /// The name of an own store, or "@members".
        package var name: String
        /// It had all of the snapshot when the backup ended.
        package var isWhole: Bool
        /// What kept it from getting all that it should.
        package var problem: String?
        package var hint: String?
    }

    package var startedAt: Int64
    /// "complete", "partial", "failed", "skipped" if it could not start, or "stopped" before its end.
    package var outcome: Outcome
    /// nil if it did not start, or if only its snapshot is known.
    package var seconds: Double?
    package var snapshot: String?
    package var files: Int?
    /// The restored size of the snapshot.
    package var bytes: Int64?
    /// The encrypted size of the new data, for one copy.
    package var addedBytes: Int64?
    /// Files, folders and databases that it could not save correctly.
    package var problems: Int?
    /// Those, with the reasons; nil if there are none, or the list is no longer kept.
    package var failedFiles: FailedFilesReport?
    /// Where the set was to go.
    package var destinations: [Destination]?
    /// Why it failed or was skipped, or what else went wrong.
    package var problem: String?
    /// What to do about that.
    package var hint: String?
    /// How many runs in a row ended like this; nil for one. The other fields are of the last.
    package var times: Int?
    /// When the first of those started.
    package var firstAt: Int64?

    init(_ outcome: Outcome, at start: Timestamp, because failure: Failure? = nil) {
        self.outcome = outcome
        startedAt = start.milliseconds
        problem = failure.map { String($0.message.prefix(1000)) }
        hint = failure?.hint.map { String($0.prefix(1000)) }
    }

    /// What a snapshot still tells of its run.
    init(_ snapshot: Snapshot) {
        self.init(snapshot.problems > 0 ? .partial : .complete, at: snapshot.createdAt)
        self.snapshot = snapshot.id.description
        (files, bytes, problems) = (snapshot.files, snapshot.bytes, snapshot.problems)
    }
}
