import QuloudCore

/// What is wrong with a log, and where.
package struct LogDamage: Error, Sendable, Equatable {
    package enum Place: Sendable, Equatable { case spool, holders }

    package enum Kind: Sendable, Equatable {
        /// The events of a batch are not those whose tree the custody log names.
        case batch(Place)
        /// The copy on this machine cannot be read, and holders have a whole one.
        case copy
        /// This machine did not know of a batch that the history names.
        case unlisted
        /// One event of a batch is another one here than with holders, from this byte on.
        case event(UInt64, byte: Int)
        /// An event that waits is not what was appended.
        case waiting(UInt64)
        /// The batch does not go on where the one before it ended.
        case gap(expected: UInt64)
        /// The entry of the custody log is not the one that its tree was made over.
        case entry(index: UInt64)
        /// Nobody has the events of a batch.
        case lost
    }

    package let log: String
    /// Events that it is about.
    package let events: ClosedRange<UInt64>
    package let batch: UInt64
    package let kind: Kind

    package init(log: String, events: ClosedRange<UInt64>, batch: UInt64, _ kind: Kind) {
        self.log = log
        self.events = events
        self.batch = batch
        self.kind = kind
    }

    init(of entry: LogBatch, _ kind: Kind) {
        self.init(log: entry.name, events: entry.events, batch: entry.number, kind)
    }
}

extension LogDamage: ExplainedError {
    private var place: String { "log \(log), batch \(batch) (events \(events.lowerBound) to \(events.upperBound))" }

    package var failure: Failure {
        switch kind {
        case .batch(.spool):
            Failure(
                .failed, "\(place): what this machine keeps was changed",
                hint: "holders do not have it yet; look for the reason before you trust this machine")
        case .batch(.holders):
            Failure(
                .failed, "\(place): what holders have is not what the history names",
                hint: "look whether somebody else had access to this node's keys")
        case .copy:
            Failure(
                .failed, "\(place): this machine's copy cannot be read any more",
                hint: "holders have it as it was, and queries show that; look who changed logs.sqlite")
        case .unlisted:
            Failure(
                .failed, "\(place): this machine had forgotten it, and left it out of queries",
                hint: "it is back now; look who changed logs.sqlite")
        case .event(let number, let byte):
            Failure(
                .failed, "log \(log), event \(number): byte \(byte + 1) was changed on this machine",
                hint: "holders have it as it was, and queries show that; look who changed logs.sqlite")
        case .waiting(let number):
            Failure(
                .failed, "log \(log), event \(number): it is not what was appended, and no holder has it yet",
                hint: "look who changed logs.sqlite")
        case .gap(let expected):
            Failure(
                .failed, "\(place): event \(expected) was to come next",
                hint: "events were left out: look whether somebody else had access to this node's keys")
        case .entry(let index):
            Failure(
                .failed, "\(place): entry \(index) of the custody log was changed on this machine",
                hint: "quloud custody verify tells more")
        case .lost:
            Failure(
                .loss, "\(place): no node has these events any more",
                hint: "start the holders that had them, and try again")
        }
    }
}
