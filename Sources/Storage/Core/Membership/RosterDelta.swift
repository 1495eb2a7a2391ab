import QuloudCrypto

/// A signed roster, described by the parts that it shares with an earlier one. It needs no signature of its own,
/// because the member verifies the result like any other roster.
package enum RosterDelta {
    private static let prefix = Array("quloud/v1/roster-delta".utf8)

    package static func make(from old: [UInt8], to new: [UInt8]) -> [UInt8] {
        func block(_ bytes: [UInt8], _ start: Int) -> Bytes32? { Bytes32(bytes[start...].prefix(Bytes32.count)) }
        var offsets: [Bytes32: Int] = [:]
        for start in stride(from: 0, to: old.count, by: Bytes32.count) {
            if let block = block(old, start) { offsets[block] = start }
        }
        var writer = WireWriter(capacity: 512)
        writer.put(raw: prefix)
        var done = 0
        while done < new.count {
            let start = (done..<new.count).first { block(new, $0).flatMap { offsets[$0] } != nil } ?? new.count
            let offset = block(new, start).flatMap { offsets[$0] } ?? 0
            let count = zip(old[offset...], new[start...]).prefix { $0 == $1 }.count
            writer.put(long: new[done..<start])
            writer.put(UInt32(offset))
            writer.put(UInt32(count))
            done = start + count
        }
        return writer.bytes
    }

    /// nil if the bytes are not a delta that fits `old`.
    package static func apply(_ delta: [UInt8], to old: [UInt8]) -> [UInt8]? {
        var reader = WireReader(delta)
        guard (try? reader.raw(prefix.count)) == prefix else { return nil }
        var new: [UInt8] = []
        while reader.remaining > 0 {
            guard let literal = try? reader.long(limit: Limits.messageSizeMax),
                let offset = try? Int(reader.integer(UInt32.self)), let count = try? Int(reader.integer(UInt32.self)),
                offset + count <= old.count, new.count + literal.count + count <= Limits.messageSizeMax
            else { return nil }
            new += literal
            new += old[offset..<offset + count]
        }
        return new
    }
}
