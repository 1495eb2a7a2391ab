import QuloudCore
import QuloudCrypto

/// Events that somebody appends to a log.
package struct LogPart: Sendable {
    package let log: LogName
    /// Drawn at random for each append, so that one whose answer was lost can be repeated.
    package let key: UInt64
    /// Never empty.
    package let texts: [EventText]

    package init(log: LogName, key: UInt64, texts: [EventText]) {
        self.log = log
        self.key = key
        self.texts = texts
    }
}

/// What is known of a log at once.
package struct SpooledLog: Sendable, Equatable {
    package let name: LogName
    /// The number of its last event, and of the last one that is in a batch; 0 for none.
    package var last: UInt64 = 0
    package var batched: UInt64 = 0
    /// The number of its last batch.
    package var batches: UInt64 = 0
    /// Events with smaller numbers were let go of.
    package var trimmedBefore: UInt64 = 0
    package var waitingBytes = 0
    /// When the first event that waits came.
    package var waitsSince: Timestamp?
    /// How many entries of the custody log were looked at for its batches.
    package var learnt: UInt64 = 0

    package init(_ name: LogName) { self.name = name }

    /// Events that are in no batch yet.
    package var waiting: Int { Int(clamping: last - batched) }
}

/// A batch as the spool knows it, whether it has the events of it or not.
package struct SpooledBatch: Sendable, Equatable {
    /// Without chunks as long as no holder has it.
    package var entry: LogBatch
    package var seen: SeenValues
    /// By which its entry in the custody log is known again.
    package var closedAt: Timestamp

    package init(entry: LogBatch, seen: SeenValues, closedAt: Timestamp) {
        self.entry = entry
        self.seen = seen
        self.closedAt = closedAt
    }
}

/// An event that waits, and what it hashed to when it came.
package struct WaitingEvent: Sendable, Equatable {
    package let event: LogEvent
    package let leaf: Bytes32

    package init(_ event: LogEvent, leaf: Bytes32) { (self.event, self.leaf) = (event, leaf) }
}

/// Batches that may have what is wanted.
package struct FoundBatches: Sendable, Equatable {
    package var batches: [SpooledBatch] = []
    /// Up to this event nothing else has.
    package var upTo: UInt64 = 0
    package init() {}
}

/// Where the events of logs wait for holders, and the index of those that holders have.
///
/// When a call that changes something returns, the change survives a power cut. One call is one transaction; a failed one changes nothing.
package protocol LogSpool: Sendable {
    /// Appends events; each gets the next number of its log, which begins with its first event. A part whose key was taken in the last day
    /// changes nothing, and is answered as then.
    /// - Returns: the numbers of each part.
    func append(_ parts: [LogPart], at moment: Timestamp) async throws(CatalogError) -> [ClosedRange<UInt64>]
    /// In order of their names.
    func logs() async throws(CatalogError) -> [SpooledLog]
    func log(_ name: LogName) async throws(CatalogError) -> SpooledLog?
    /// Events behind the one with this number, in order, as many as have so many bytes, and one at least where there is one. `nil` when the next
    /// one is in a batch.
    func waiting(
        in log: LogName, after number: UInt64, bytes: Int
    ) async throws(CatalogError) -> [WaitingEvent]?
    /// The first events that wait become the next batch of their log. Nothing happens when it is there already.
    /// - Parameter content: what `content` is to return.
    func close(_ batch: SpooledBatch, content: [UInt8]) async throws(CatalogError)
    /// The first batches that may have events that are wanted, behind the one with this number.
    func batches(for query: LogQuery, after event: UInt64, limit: Int) async throws(CatalogError) -> FoundBatches
    /// The one that this event is in.
    func batch(with event: UInt64, in log: LogName) async throws(CatalogError) -> SpooledBatch?
    func content(of batch: UInt64, in log: LogName) async throws(CatalogError) -> [UInt8]?
    /// Batches that the custody log does not name yet, log by log in their order.
    func unrecorded(limit: Int) async throws(CatalogError) -> [SpooledBatch]
    /// Holders have them now, in the chunks that their entries name.
    func note(placed batches: [LogBatch]) async throws(CatalogError)
    /// The custody log names these batches of a log, and has been looked through up to `index`. Unknown ones are learnt, and logs that were not known.
    func learn(_ batches: [SpooledBatch], of log: LogName, upTo index: UInt64) async throws(CatalogError)
    /// The custody log is not the one that was looked through: it is to say anew which batches of this log it has, and which it let go of.
    func doubt(_ log: LogName) async throws(CatalogError)
    /// Batches from its number on that the custody log does not name, and all events that wait, make room for `LogRestart.events(in:waiting:)`,
    /// which wait now and get the numbers behind those of `learnt`. Where that is `nil`, nothing happens, and it returns false.
    func restart(_ restart: LogRestart) async throws(CatalogError) -> Bool
    /// Appends events that keep their times, and get the next numbers.
    func adopt(_ events: [LogEvent], in log: LogName) async throws(CatalogError)
    /// Keeps what a batch turned out to have in it.
    func note(_ seen: SeenValues, of batch: UInt64, in log: LogName) async throws(CatalogError)
    /// Lets go of events that the custody log says holders have: of batches closed before that moment, and of the oldest until no more than so many
    /// bytes are left.
    func shrink(to bytes: Int, closedBefore moment: Timestamp) async throws(CatalogError)
    /// Forgets batches with smaller events only.
    func trim(_ log: LogName, before event: UInt64) async throws(CatalogError)
}
