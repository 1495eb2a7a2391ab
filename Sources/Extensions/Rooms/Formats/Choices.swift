import QuloudCrypto
import QuloudSharing

/// The form of profiles and ballots: groups of encrypted bits, with proofs that they are bits.
///
/// Each bit is its ciphertext and a proof that it is 0 or 1. After the bits of a group in which exactly one must be
/// set comes a proof that their sum is 1.
package struct Choices: Sendable {
    package struct Group: Sendable {
        let count: Int
        let isSingle: Bool
    }

    private static let cipherCount = ElGamal.Ciphertext.encodedCount
    private static let bitCount = cipherCount + 2 * OneOfProof.countPerClaim

    private let groups: [Group]

    package init(schema: [Attribute]) { groups = schema.map { Group(count: $0.values.count, isSingle: true) } }

    package init(questions: [RoomQuestion]) {
        groups = questions.map { Group(count: $0.options.count, isSingle: $0.kind == .single) }
    }

    /// The bits of all groups.
    var count: Int { groups.reduce(0) { $0 + $1.count } }

    /// - Parameter chosen: the positions that are set in each group. A position counts as often as it is named.
    /// - Parameter seed: 32 fresh random bytes.
    package func encrypt(_ chosen: [[Int]], to key: Element, context: [UInt8], seed: SecretBytes) -> [UInt8] {
        var (bytes, number) = ([UInt8](), 0)
        for (place, (group, chosen)) in zip(groups, chosen).enumerated() {
            var (sum, secrets) = (ElGamal.Ciphertext.zero, [Scalar]())
            for position in 0..<group.count {
                let (bit, secret) = (UInt8(clamping: chosen.count { $0 == position }), Scalar(from: seed, number))
                let cipher = ElGamal.Ciphertext(bit, to: key, randomness: secret)
                bytes += cipher.encoded
                bytes += OneOfProof.prove(
                    cipher.isBit(under: key), true: Int(min(bit, 1)), secret: secret,
                    context: Self.context(context, place, position), hedge: seed)
                (sum, number) = (sum + cipher, number + 1)
                secrets.append(secret)
            }
            guard group.isSingle, let first = secrets.first else { continue }
            bytes += OneOfProof.prove(
                [sum.isBit(under: key)[1]], true: 0, secret: secrets.dropFirst().reduce(first) { $0.adding($1) },
                context: Self.context(context, place, group.count), hedge: seed)
        }
        return bytes
    }

    package func verify(_ bytes: [UInt8], under key: Element, context: [UInt8]) -> Bool {
        guard let parts = parts(of: bytes) else { return false }
        for (place, (bits, sumProof)) in parts.enumerated() {
            var sum = ElGamal.Ciphertext.zero
            for (position, bit) in bits.enumerated() {
                guard let cipher = ElGamal.Ciphertext(encoded: bit.prefix(Self.cipherCount)),
                    OneOfProof.verify(
                        bit.dropFirst(Self.cipherCount), of: cipher.isBit(under: key),
                        context: Self.context(context, place, position))
                else { return false }
                sum = sum + cipher
            }
            guard let sumProof else { continue }
            let claim = sum.isBit(under: key)[1]
            guard OneOfProof.verify(sumProof, of: [claim], context: Self.context(context, place, bits.count)) else {
                return false
            }
        }
        return true
    }

    /// The ciphertexts of all groups, one after the other, from bytes that were verified.
    func ciphertexts(in bytes: [UInt8]) -> [ElGamal.Ciphertext] {
        (parts(of: bytes) ?? []).flatMap(\.bits).compactMap { ElGamal.Ciphertext(encoded: $0.prefix(Self.cipherCount)) }
    }

    private func parts(of bytes: [UInt8]) -> [(bits: [ArraySlice<UInt8>], sumProof: ArraySlice<UInt8>?)]? {
        guard bytes.count == count * Self.bitCount + groups.count(where: \.isSingle) * OneOfProof.countPerClaim else {
            return nil
        }
        var rest = bytes[...]
        func take(_ count: Int) -> ArraySlice<UInt8> {
            defer { rest = rest.dropFirst(count) }
            return rest.prefix(count)
        }
        return groups.map { group in
            ((0..<group.count).map { _ in take(Self.bitCount) }, group.isSingle ? take(OneOfProof.countPerClaim) : nil)
        }
    }

    private static func context(_ whole: [UInt8], _ group: Int, _ position: Int) -> [UInt8] {
        whole + group.encoded + position.encoded
    }
}
