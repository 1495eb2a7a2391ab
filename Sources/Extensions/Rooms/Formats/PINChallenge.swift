import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A member's public key for PIN challenges, with a sample that only its secret key decrypts. Its card signs it.
package struct PublishedKey: Signable {
    package static let domain = "quloud/v1/bfv_key"

    package var key: Blob
    /// The encryption of `sampleSlots`.
    package var sample: Blob

    package init(key: Blob, sample: Blob) { (self.key, self.sample) = (key, sample) }

    package static func sampleSlots(for key: Blob) -> [Int] { PINChallenge.numbers(from: key.digest, "sample") }

    package func write(to writer: inout WireWriter) { writer.put(all: key, sample) }
    package init(from reader: inout WireReader) throws { (key, sample) = (try reader.value(), try reader.value()) }
}

/// The host's first message: the PIN, and a commitment to its seed.
package struct PINOffer: WireValue {
    package var pin: Int
    package var commitment: Bytes32

    package init(pin: Int, commitment: Bytes32) { (self.pin, self.commitment) = (pin, commitment) }
    package func write(to writer: inout WireWriter) { writer.put(all: pin, commitment) }

    package init(from reader: inout WireReader) throws {
        (pin, commitment) = (try reader.number(in: 0...65_535), try reader.value())
    }
}

/// All that the host's 32 random bytes determine, so that the respondent can compute the challenge again.
package struct PINChallenge: Sendable {
    /// Eight slots of 16 bits each cannot be guessed.
    package static let slotCount = 8

    package let seed: Bytes32

    package init(seed: Bytes32) { self.seed = seed }

    package var commitment: Bytes32 { SHA256.hash(parts: "quloud/v1/pin_commitment", seed) }
    /// a, which is never zero.
    package var factor: Int { Self.numbers(from: seed, "factor")[0] + 1 }
    /// b, for each slot.
    package var offsets: [Int] { Self.numbers(from: seed, "offsets") }
    /// The randomness with which b is encrypted.
    package var randomness: [UInt8] { BLAKE2b.hash(["randomness", seed], personal: "quloud/v1/pin", count: 64) }

    package func expected(for pin: Int) -> [Int] { offsets.map { (factor * pin + $0) % BFVParameters.pin.modulus } }

    static func numbers(from seed: Bytes32, _ use: String) -> [Int] {
        let bytes = BLAKE2b.hash([use, seed], personal: "quloud/v1/pin", count: 2 * slotCount)
        return (0..<slotCount).map { Int(bytes[2 * $0]) << 8 | Int(bytes[2 * $0 + 1]) }
    }
}
