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

    /// Why the store is not working.
    package enum Fault: UInt8, Sendable, CaseIterable {
        case hung = 1
        case absent, unwritable, unreadable, missingFiles

        /// Owners are told `faultText`, which also knows of archived objects.
        package var text: String {
            switch self {
            case .hung: "its disk or bucket does not respond"
            case .absent: "its disk or bucket is not available"
            case .unwritable: "its store is read-only, or has failed a write"
            case .unreadable: "its disk cannot be read"
            case .missingFiles: "many files are missing from its store"
            }
        }
    }

    package var condition = Condition.working
    /// Nil from holders before 0.5.
    package var fault: Fault?
    /// What keeps the holder from taking more from the owner that asked; nil from holders before 0.5.
    package var limit: SpaceLimit?
    /// When the holder last found that many blobs had vanished at once.
    package var lossAt: Timestamp?
    /// For a bucket, which only its node can open: identifies the machine that the node runs on.
    package var bucketMachine: Bytes32?
    /// Objects in its bucket are archived, and cannot be read.
    package var isArchived = false

    package init() {}

    /// The fault in words, for the holder's owners. A bucket that is archived as a whole has no failing disk.
    package var faultText: String? {
        guard fault == .unreadable, isArchived else { return fault?.text }
        return "its objects are archived, and need a storage class with instant access"
    }

    var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(condition.rawValue)
        writer.put(lossAt ?? Timestamp(milliseconds: 0))
        writer.put(bucketMachine ?? Bytes32())
        var optional: [UInt8] = [isArchived ? 1 : 0, fault?.rawValue ?? 0, limit?.rawValue ?? 0]
        while optional.last == 0 { optional.removeLast() }
        for byte in optional { writer.put(byte) }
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
        if reader.remaining > 0 { fault = Fault(rawValue: try reader.integer()) }
        if reader.remaining > 0 { limit = SpaceLimit(rawValue: try reader.integer()) }
    }
}
