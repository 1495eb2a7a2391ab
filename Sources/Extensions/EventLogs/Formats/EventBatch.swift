import QuloudCore
import QuloudCrypto

/// What the chunk of a `LogBatch` has in it: the events themselves.
///
/// Layout: `QLEB`, version; name of the log, number of the batch, `SeenValues`, how many events; then each event behind its length.
package struct EventBatch: Sendable, Equatable {
    private static let magic = Array("QLEB".utf8)
    private static let version: UInt8 = 1
    /// Of what stands before the events, at most.
    private static let headMax = magic.count + 1 + 1 + LogName.countMax + 8 + 4 + SeenValues.countMax + 4
    private static let eventHeadCount = 4 + LogEvent.headCount
    package static let sizeMax = SealedChunk.plainSizeMax

    package let log: LogName
    /// Counted from 1 in each log.
    package let number: UInt64
    package let seen: SeenValues
    /// In order, without gaps; never empty.
    package let events: [LogEvent]

    /// - Parameter events: no more than fit.
    package init(log: LogName, number: UInt64, events: [LogEvent]) {
        precondition(!events.isEmpty, "a batch has events")
        self.log = log
        self.number = number
        self.events = events
        seen = SeenValues(in: events.lazy.compactMap { try? EventText($0.text) })
    }

    /// How many of the first events fit into a batch of so many bytes; one always does.
    package static func fitting(_ events: [LogEvent], into size: Int) -> Int {
        var room = min(size, sizeMax) - headMax
        let count = events.prefix { event in
            room -= eventHeadCount + event.text.count
            return room >= 0
        }.count
        return max(count, min(events.count, 1))
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(
            capacity: events.reduce(Self.headMax) { $0 + Self.eventHeadCount + $1.text.count })
        writer.put(raw: Self.magic)
        writer.put(Self.version)
        writer.put(short: log.text.utf8)
        writer.put(number)
        writer.put(long: seen.bits)
        writer.put(UInt32(events.count))
        for event in events { writer.put(long: event.encoded) }
        return writer.take()
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        guard try reader.raw(Self.magic.count) == Self.magic else { throw .unknownFormat }
        let version = try reader.integer(UInt8.self)
        guard version == Self.version else { throw .newerVersion(version) }
        guard let log = try? LogName(String(decoding: try reader.short(), as: UTF8.self)) else {
            throw .outOfRange("name of a log")
        }
        (self.log, number) = (log, try reader.integer())
        seen = SeenValues(bits: try reader.long(limit: SeenValues.countMax))
        let count = Int(try reader.integer(UInt32.self))
        guard count > 0, count <= reader.remaining / Self.eventHeadCount else { throw .outOfRange("events of a batch") }
        var events: [LogEvent] = []
        events.reserveCapacity(count)
        for _ in 0..<count {
            let event = try LogEvent(encoded: try reader.long(limit: LogEvent.headCount + EventText.countMax))
            let isNext = events.last.map { $0.number < .max && event.number == $0.number + 1 } ?? (event.number > 0)
            guard isNext else { throw .outOfRange("number of an event") }
            events.append(event)
        }
        try reader.finish()
        self.events = events
    }

    /// Over the events.
    package var tree: MerkleTree { MerkleTree(events.lazy.map(\.leaf)) }

    /// What the custody log says of it.
    /// - Parameter chunks: where it lies.
    package func entry(in chunks: [ChunkRef] = []) -> LogBatch {
        let times = events.map(\.happenedAt)
        let first = times[0]
        return LogBatch(
            name: log.text, number: number, events: events[0].number...events[events.count - 1].number,
            times: (times.min() ?? first)...(times.max() ?? first), root: tree.root, chunks: chunks)
    }

    /// Whether these are the events that the custody log speaks of.
    package func isMeant(by entry: LogBatch) -> Bool {
        let own = self.entry(in: entry.chunks)
        return own == entry
    }
}
