import Glibc
import QuloudCrypto
import QuloudSystem

/// Reads and writes nkeys of users: base32 of a prefix, 32 bytes and a CRC-16 (the nkeys format of NATS).
package enum NKeySeed {
    private static let fileBytesMax = 16 * 1024
    private static let seedPrefix: UInt8 = 18 << 3
    private static let userPrefix: UInt8 = 20 << 3

    /// The public user key (`U…`) that belongs to the seed in `path`.
    static func publicKey(ofFile path: String) throws(NATSError) -> String {
        publicText(try keys(ofFile: path).publicKey)
    }

    /// The Ed25519 signature of a server's nonce, 64 bytes.
    static func sign(_ nonce: String, withFile path: String) throws(NATSError) -> [UInt8] {
        try keys(ofFile: path).sign(nonce)
    }

    private static func keys(ofFile path: String) throws(NATSError) -> Ed25519.KeyPair {
        func unusable(_ why: String) -> NATSError { NATSError(.badSettings, "read nkey seed file", path, detail: why) }
        guard let text = readText(path) else { throw unusable("the file is unreadable or empty") }
        let line = text.split(whereSeparator: \.isWhitespace).first { $0.hasPrefix("SU") }
        guard let line, let raw = decodeBase32(line), raw.count == 36 else {
            throw unusable("the file contains no user seed (SU…)")
        }
        let checksum = UInt16(raw[34]) | UInt16(raw[35]) << 8
        guard checksum == crc16(raw[..<34]), raw[0] & 0xF8 == seedPrefix else {
            throw unusable("the seed is mistyped or damaged")
        }
        do { return try Ed25519.KeyPair(seed: SecretBytes(copying: raw[2..<34])) } catch {
            throw unusable("invalid seed")
        }
    }

    /// `U…`, by which a server knows a user.
    package static func publicText(_ key: Bytes32) -> String { checked([userPrefix] + key.bytes) }

    /// `SU…`, which goes into a file of its own.
    package static func text(ofSeed seed: SecretBytes) -> String {
        checked([seedPrefix | userPrefix >> 5, (userPrefix & 31) << 3] + seed.withUnsafeBytes { Array($0) })
    }

    private static func checked(_ bytes: [UInt8]) -> String {
        let sum = crc16(bytes[...])
        return encodeBase32(bytes + [UInt8(truncatingIfNeeded: sum), UInt8(truncatingIfNeeded: sum >> 8)])
    }

    private static func readText(_ path: String) -> String? {
        let bytes = (try? FileDescriptor.open(Array(path.utf8), O_RDONLY).readSome(fileBytesMax)) ?? []
        return bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self)
    }

    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".utf8)

    private static func decodeBase32(_ text: Substring) -> [UInt8]? {
        var bytes: [UInt8] = []
        var buffer: UInt32 = 0
        var bits = 0
        for character in text.utf8 {
            guard let value = alphabet.firstIndex(of: character) else { return nil }
            buffer = (buffer << 5 | UInt32(value)) & 0xFFFF
            bits += 5
            guard bits >= 8 else { continue }
            bits -= 8
            bytes.append(UInt8(truncatingIfNeeded: buffer >> UInt32(bits)))
        }
        return bytes
    }

    private static func encodeBase32(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        var buffer: UInt32 = 0
        var bits = 0
        for byte in bytes {
            buffer = (buffer << 8 | UInt32(byte)) & 0xFFFF
            bits += 8
            while bits >= 5 {
                bits -= 5
                text.append(alphabet[Int(buffer >> UInt32(bits) & 31)])
            }
        }
        if bits > 0 { text.append(alphabet[Int(buffer << UInt32(5 - bits) & 31)]) }
        return String(decoding: text, as: UTF8.self)
    }

    /// CRC-16/XMODEM.
    private static func crc16(_ bytes: ArraySlice<UInt8>) -> UInt16 {
        bytes.reduce(into: UInt16(0)) { crc, byte in
            crc ^= UInt16(byte) << 8
            for _ in 0..<8 { crc = crc & 0x8000 == 0 ? crc << 1 : crc << 1 ^ 0x1021 }
        }
    }
}
