import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A key pair, as SEAL writes it. An entry of the log `bfv-keys`.
package struct BFVKeys: WireValue {
    private static let version: UInt8 = 1

    package var parameters: BFVParameters
    package var secret: Blob
    package var key: Blob
    package var relinearisation: Blob
    /// See `PublishedKey`.
    package var sample = Blob([])
    /// Tells under which root of the owner they were made.
    package var root = Bytes32()

    package var hash: Bytes32 { key.digest }

    package func write(to writer: inout WireWriter) {
        writer.put(code: Self.version, parameters, secret, key, relinearisation, sample, root)
    }
}

extension BFVKeys {
    package init(from reader: inout WireReader) throws {
        try reader.version(Self.version)
        self.init(
            parameters: try reader.value(), secret: try reader.value(), key: try reader.value(),
            relinearisation: try reader.value(), sample: try reader.value(), root: try reader.value())
    }
}
