import QuloudCore
import QuloudCrypto

/// Something that a program or a person put into a log.
package struct LogEvent: Sendable, Equatable {
    /// Counted from 1 in each log, without gaps.
    package let number: UInt64
    /// By the clock of the node that took it.
    package let receivedAt: Timestamp
    /// By its own word; where it says nothing, the same.
    package let happenedAt: Timestamp
    /// See `EventText`.
    package let text: [UInt8]

    package init(number: UInt64, receivedAt: Timestamp, happenedAt: Timestamp, text: [UInt8]) {
        self.number = number
        self.receivedAt = receivedAt
        self.happenedAt = happenedAt
        self.text = text
    }

    static let headCount = 8 + 8 + 8

    /// What the tree of its batch is made over.
    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: Self.headCount + text.count)
        writer.put(number)
        writer.put(receivedAt)
        writer.put(happenedAt)
        writer.put(raw: text)
        return writer.take()
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        number = try reader.integer()
        receivedAt = try reader.timestamp()
        happenedAt = try reader.timestamp()
        text = try reader.raw(reader.remaining)
        guard text.count <= EventText.countMax else { throw .outOfRange("event of \(text.count) bytes") }
    }

    /// What the tree of its batch has for it.
    package var leaf: Bytes32 { MerkleHash.leaf(encoded) }
}
