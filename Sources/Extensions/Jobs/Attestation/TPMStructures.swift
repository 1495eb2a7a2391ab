import QuloudCore
import QuloudCrypto

// The few structures of the TPM 2.0 Library specification, part 2, that a verifier reads.

private enum Algorithm {
    static let (rsa, sha256, null, ecdsa, ecc): (UInt16, UInt16, UInt16, UInt16, UInt16) = (
        0x01, 0x0B, 0x10, 0x18, 0x23
    )
    static let p256: UInt16 = 3
}

extension WireReader {
    /// A `TPM2B`.
    fileprivate mutating func sized() throws(WireError) -> [UInt8] { try raw(Int(integer(UInt16.self))) }

    fileprivate mutating func expect(_ values: UInt16...) throws(WireError) {
        for value in values where try integer(UInt16.self) != value { throw .unknownFormat }
    }

    /// Two numbers of P-256, each padded to 32 bytes.
    fileprivate mutating func pair() throws(WireError) -> [UInt8] {
        let numbers = [try sized(), try sized()]
        guard numbers.allSatisfy({ $0.count <= 32 }) else { throw .unknownFormat }
        return numbers.flatMap { [UInt8](repeating: 0, count: 32 - $0.count) + $0 }
    }
}

/// A `TPMS_ATTEST` of type quote, over the SHA-256 bank.
package struct QuoteInfo: Sendable {
    let qualifyingData: [UInt8]
    let selection: PCRSelection
    let pcrDigest: Bytes32

    /// A restricted key signs bytes that start like this only if the TPM made them.
    private static let magic: UInt32 = 0xFF54_4347
    private static let quoteType: UInt16 = 0x8018

    package init(_ bytes: [UInt8]) throws(JobError) {
        var reader = WireReader(bytes)
        guard (try? reader.integer(UInt32.self)) == Self.magic, (try? reader.integer(UInt16.self)) == Self.quoteType
        else {
            throw JobError(
                .notAQuote, "the signed bytes are not a quote that a TPM made", expected: "ff5443478018",
                found: Hex.encode(bytes.prefix(6)))
        }
        do {
            _ = try reader.sized()
            qualifyingData = try reader.sized()
            // The clock and the firmware version.
            _ = try reader.raw(17 + 8)
            try reader.expect(0, 1, Algorithm.sha256)
            let bitmap = try reader.short()
            guard bitmap.count <= 4 else { throw WireError.unknownFormat }
            selection = PCRSelection(mask: bitmap.reversed().reduce(0) { $0 << 8 | UInt32($1) })
            try reader.expect(32)
            pcrDigest = try reader.bytes32()
            try reader.finish()
        } catch {
            throw JobError(.evidenceMalformed, "cannot read the quote: \(error)")
        }
    }
}

/// A `TPM2B_PUBLIC` with an RSA key or an ECDSA key on P-256.
package struct TPMKey: Sendable {
    private enum Attribute {
        static let (fixedTPM, fixedParent, madeInside): (UInt32, UInt32, UInt32) = (1 << 1, 1 << 4, 1 << 5)
        static let (restricted, decrypts, signs): (UInt32, UInt32, UInt32) = (1 << 16, 1 << 17, 1 << 18)
    }

    /// What the TPM calls it. A credential is bound to this.
    package let name: [UInt8]
    /// The modulus, or the point.
    package let key: [UInt8]
    private let isRSA: Bool
    private let attributes: UInt32

    package init(_ bytes: [UInt8]) throws(JobError) {
        do {
            var outer = WireReader(bytes)
            let area = try outer.sized()
            try outer.finish()
            var reader = WireReader(area)
            let type = try reader.integer(UInt16.self)
            try reader.expect(Algorithm.sha256)
            attributes = try reader.integer()
            _ = try reader.sized()
            if try reader.integer(UInt16.self) != Algorithm.null { _ = try reader.raw(4) }
            isRSA = type == Algorithm.rsa
            if isRSA {
                try reader.expect(Algorithm.null, 2048)
                guard [0, 65537].contains(try reader.integer(UInt32.self)) else { throw WireError.unknownFormat }
                key = try reader.sized()
            } else {
                guard type == Algorithm.ecc else { throw WireError.unknownFormat }
                try reader.expect(Algorithm.ecdsa, Algorithm.sha256, Algorithm.p256, Algorithm.null)
                key = try reader.pair()
            }
            try reader.finish()
            name = [0, UInt8(Algorithm.sha256)] + SHA256.hash(area).bytes
        } catch {
            throw JobError(.evidenceMalformed, "cannot read a key of the TPM: \(error)")
        }
    }

    /// It never leaves its TPM, and signs only what the TPM vouches for.
    var isForAttestation: Bool { !isRSA && has(Attribute.signs, without: Attribute.decrypts) }
    var isForEndorsement: Bool { isRSA && has(Attribute.decrypts, without: Attribute.signs) }

    private func has(_ use: UInt32, without other: UInt32) -> Bool {
        let wanted = use | Attribute.fixedTPM | Attribute.fixedParent | Attribute.madeInside | Attribute.restricted
        return attributes & (wanted | other) == wanted
    }
}

package enum TPMSignature {
    /// The r and s of a `TPMT_SIGNATURE`.
    package static func plain(_ bytes: [UInt8]) throws(JobError) -> [UInt8] {
        do {
            var reader = WireReader(bytes)
            try reader.expect(Algorithm.ecdsa, Algorithm.sha256)
            let pair = try reader.pair()
            try reader.finish()
            return pair
        } catch {
            throw JobError(.evidenceMalformed, "cannot read the signature of the TPM: \(error)")
        }
    }
}
