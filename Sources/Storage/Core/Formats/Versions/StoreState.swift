import QuloudCrypto

/// What a holder says about its store as a whole. It can only make its own copies count for less.
package struct StoreState: Sendable, Equatable {
    package enum Condition: UInt8, Sendable, CaseIterable {
        case working = 0
        /// It returns chunks, and accepts none.
        case readOnly = 1
        /// It is missing or unreadable, or has lost so much that the holder doubts it.
        case unusable = 2
    }

    package var condition = Condition.working
    /// When the holder last found that many blobs had vanished at once.
    package var lossAt: Timestamp?
    /// For a bucket, which only its node can open: identifies the machine that the node runs on.
    package var bucketMachine: Bytes32?
    /// Objects in its bucket are archived, and cannot be read.
    package var isArchived = false

    package init() {}

    var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(condition.rawValue)
        writer.put(lossAt ?? Timestamp(milliseconds: 0))
        writer.put(bucketMachine ?? Bytes32())
        if isArchived { writer.put(UInt8(1)) }
        return writer.bytes
    }

    /// Later versions may append fields. A condition that is unknown here is not a working one.
    init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        condition = Condition(rawValue: try reader.integer()) ?? .unusable
        let (loss, machine) = (try reader.timestamp(), try reader.bytes32())
        lossAt = loss.milliseconds == 0 ? nil : loss
        bucketMachine = machine == Bytes32() ? nil : machine
        if reader.remaining > 0 { isArchived = try reader.integer(UInt8.self) & 1 == 1 }
    }
}
