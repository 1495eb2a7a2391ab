import QuloudCrypto

/// A file with a catalog head, beside a holder's index: a zero, a byte with the number of vouchers, key and chunk id of each, and the head. Before
/// format 4 it lacked the zero and the chunk ids.
package struct SavedHead: Sendable {
    package let vouchers: [Voucher]
    package let record: [UInt8]

    package init(vouchers: [Voucher], record: [UInt8]) {
        self.vouchers = Array(vouchers.prefix(255))
        self.record = record
    }

    package init?(_ bytes: [UInt8]) {
        let hasChunks = bytes.first == 0
        var reader = WireReader(bytes, from: hasChunks ? 1 : 0)
        var vouchers: [Voucher] = []
        do {
            for _ in 0..<(try reader.integer(UInt8.self)) {
                let key = try reader.id(HoldingKey.self)
                let chunk = hasChunks ? try reader.id(ChunkID.self) : nil
                vouchers.append(Voucher(key, of: chunk?.value.isZero == true ? nil : chunk))
            }
        } catch { return nil }
        self.init(vouchers: vouchers, record: Array(bytes[reader.position...]))
    }

    package var bytes: [UInt8] {
        let named = vouchers.flatMap { $0.key.value.bytes + ($0.chunk?.value ?? Bytes32()).bytes }
        return [0, UInt8(vouchers.count)] + named + record
    }
}
