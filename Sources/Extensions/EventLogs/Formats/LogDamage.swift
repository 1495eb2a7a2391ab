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
}

extension LogDamage {
    init(of entry: LogBatch, _ kind: Kind) {
        self.init(log: entry.name, events: entry.events, batch: entry.number, kind: kind)
    }
}

extension LogDamage: ExplainedError {
    private var place: String { "log \(log), batch \(batch) (events \(events.lowerBound) to \(events.upperBound))" }

    package var failure: Failure {
        switch kind {
        case .batch(.spool):
            Failure(
                .failed, "\(place): the local copy was modified before it was uploaded",
                hint: "no holder has this batch; find the cause before you trust this machine again")
        case .batch(.holders):
            Failure(
                .failed, "\(place): the holders' replica does not match the custody log",
                hint: "check whether this node's keys have been compromised")
        case .copy:
            Failure(
                .failed, "\(place): the local copy is unreadable",
                hint: "find out what modified logs.sqlite; the holders' replica is intact, and queries use it")
        case .unlisted:
            Failure(
                .failed, "\(place): the batch was missing on this machine, so queries skipped it",
                hint: "find out what modified logs.sqlite; the batch is listed again now")
        case .event(let number, let byte):
            Failure(
                .failed, "log \(log), event \(number): byte \(byte + 1) was modified on this machine",
                hint: "find out what modified logs.sqlite; the holders' replica is intact, and queries use it")
        case .waiting(let number):
            Failure(
                .failed, "log \(log), event \(number): the event was modified before it was uploaded",
                hint: "find out what modified logs.sqlite")
        case .gap(let expected):
            Failure(
                .failed, "\(place): events are missing; the batch should start with event \(expected)",
                hint: "check whether this node's keys have been compromised")
        case .entry(let index):
            Failure(
                .failed, "\(place): entry \(index) of the custody log was modified on this machine",
                hint: "run `quloud custody verify` for details")
        case .lost:
            Failure(
                .loss, "\(place): neither this machine nor any online holder has these events",
                hint: "\(Wording.connectAll), and try again")
        }
    }
}
