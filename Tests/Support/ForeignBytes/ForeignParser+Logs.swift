import QuloudCore
import QuloudCrypto
import QuloudEventLogs

extension ForeignParser {
    /// What programs write into event logs, what comes back from holders, and proofs from anybody.
    static let logs = [eventText, eventTime, eventBatch, eventProof]

    private static let samples = [
        #"{"time":"2026-01-31T14:05:09.120+02:00","level":"error","n":-1.5e3,"user":{"name":"ada"},"tags":["a",true,null]}"#,
        #"{"a":"\u00e9\ud83d\ude00\n\"","ts":1700000000.25}"#, "{}",
    ].map { Array($0.utf8) }

    private static let eventText = ForeignParser("event-text") {
        samples
    } parse: { bytes in
        let text = try EventText(bytes)
        let again = try EventText(text.bytes)
        return .promise(again == text && !text.bytes.contains(0x0A), "another text when it is read again")
    }

    private static let eventTime = ForeignParser("event-time") {
        ["2026-01-31T14:05:09.120+02:00", "2000-02-29 00:00:00Z", "1700000000.5", "1700000000123456"].map {
            Array($0.utf8)
        }
    } parse: { bytes in
        EventTime.parse(bytes) == nil ? .refused : .taken
    }

    private static func batch() throws -> EventBatch {
        let events = samples.enumerated().map { index, text in
            LogEvent(number: UInt64(index + 7), receivedAt: ForeignKeys.now, happenedAt: ForeignKeys.now, text: text)
        }
        return EventBatch(log: try LogName("house"), number: 3, events: events)
    }

    private static let eventBatch = ForeignParser("event-batch") {
        [try batch().encoded]
    } parse: { bytes in
        let batch = try EventBatch(encoded: bytes)
        return .canonical(batch.encoded, bytes)
    }

    /// Proofs are read as they come from others; those that still hold prove the same event.
    private static let eventProof = ForeignParser("event-proof") {
        [try proof()]
    } parse: { bytes in
        let proof = try EventProof(parsing: bytes)
        let genuine = try batch().events[1]
        guard let proven = try? proof.check(by: ForeignKeys.all().owner.headKey) else { return .taken }
        return .promise(proven.event == genuine, "an event that nobody appended")
    }

    private static func proof() throws -> [UInt8] {
        let (batch, keys) = (try batch(), try ForeignKeys.all())
        let entry = CustodyEntry(.logBatch(batch.entry()), at: ForeignKeys.now).encoded
        let tree = MerkleTree([SHA256.hash([1]), MerkleHash.leaf(entry), SHA256.hash([2])])
        let checkpoint = Checkpoint(of: keys.owner.headKey, size: tree.size, root: tree.root)
        return Array(
            EventProof(
                event: batch.events[1], path: batch.tree.inclusionProof(of: 1) ?? [], entry: entry, entryIndex: 1,
                entryPath: tree.inclusionProof(of: 1) ?? [], checkpoint: checkpoint.signed(by: keys.owner.head)
            ).text.utf8)
    }
}
