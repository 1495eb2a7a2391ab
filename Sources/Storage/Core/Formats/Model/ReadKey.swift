import QuloudCrypto

/// What fetching a single chunk takes, for somebody who does not have the keys of its vault.
package struct ReadKey: Sendable {
    package let chunk: ChunkID
    /// `r`. There may be a million, so they lie in memory as the keys of chunks' contents do.
    private let secret: Bytes32

    package init(_ chunk: ChunkID, _ keys: ClaimKeys) {
        self.chunk = chunk
        secret = keys.secret.secret.withUnsafeBytes { raw in Bytes32 { $0.copyMemory(from: raw) } }
    }

    package var keys: ClaimKeys { get throws(CryptoError) { try ClaimKeys(secret: Scalar(canonical: secret)) } }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        chunk = try reader.id()
        secret = try reader.bytes32()
        guard (try? Scalar(canonical: secret)) != nil, !secret.isZero else { throw .outOfRange("key of a chunk") }
    }

    fileprivate func write(to writer: inout WireWriter) {
        writer.put(chunk)
        writer.put(secret)
    }
}

/// The keys of those chunks that the records before them lead to, in the manifest of a share.
package enum ReadKeyList {
    /// Among the records of a manifest.
    package static let kind: UInt8 = 8
    private static let countMax = 1024

    /// Like records, each preceded by its length in four bytes.
    package static func write(_ keys: [ReadKey], to writer: inout WireWriter) {
        for some in keys.pages(of: countMax) {
            var body = WireWriter(capacity: 1 + some.count * 64)
            body.put(kind)
            for key in some { key.write(to: &body) }
            writer.put(long: body.bytes)
        }
    }

    package static func decode(_ bytes: [UInt8]) throws(WireError) -> [ReadKey] {
        var reader = WireReader(bytes)
        guard try reader.integer(UInt8.self) == kind else { throw .unknownFormat }
        var keys: [ReadKey] = []
        while reader.remaining > 0 {
            guard keys.count < countMax else { throw .outOfRange("keys of chunks") }
            keys.append(try ReadKey(from: &reader))
        }
        return keys
    }
}
