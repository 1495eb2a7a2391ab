import Testing

@testable import QuloudCrypto

@Suite struct OneOfProofTests {
    private let key = Element.base(times: .random())
    private let secret = Scalar.random()

    private func claims(_ number: UInt8) -> [OneOfProof.Claim] {
        ElGamal.Ciphertext(number, to: key, randomness: secret).isBit(under: key)
    }

    private func prove(_ claims: [OneOfProof.Claim], true index: Int, hedge: [UInt8] = [0]) -> [UInt8] {
        OneOfProof.prove(claims, true: index, secret: secret, context: [1], hedge: hedge)
    }

    @Test(arguments: [0, 1, 2, 255] as [UInt8], [0, 1])
    func onlyATrueClaimIsProven(number: UInt8, index: Int) {
        let proof = prove(claims(number), true: index)
        #expect(OneOfProof.verify(proof[...], of: claims(number), context: [1]) == (number == index))
    }

    @Test func aProofHoldsForItsWholeStatementOnly() {
        let (claims, other) = (claims(1), Element.generator)
        let (proof, first) = (prove(claims, true: 1), claims[0])
        let changed: [OneOfProof.Claim] = [
            .init(base: other, key: first.key, image: first.image),
            .init(base: first.base, key: other, image: first.image),
            .init(base: first.base, key: first.key, image: other),
        ]
        for claim in changed { #expect(!OneOfProof.verify(proof[...], of: [claim, claims[1]], context: [1])) }
        #expect(!OneOfProof.verify(proof[...], of: claims, context: [2]))
        #expect(!OneOfProof.verify(proof[64...] + proof[..<64], of: claims.reversed(), context: [1]))
        #expect(!OneOfProof.verify(proof[64...], of: [claims[1]], context: [1]))
        #expect(!OneOfProof.verify([], of: [], context: [1]))
    }

    @Test func aProofHasOneEncoding() throws {
        let (claims, proof) = (claims(0), prove(claims(0), true: 0))
        var bad = proof.indices.map { flipped(proof, at: $0) } + [[], proof + [0], proof.map { _ in 0 }]
        let order = try hex("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010")
        for start in stride(from: 0, to: proof.count, by: 32) {
            var (unreduced, carry) = (proof, 0)
            for place in 0..<32 {
                carry += Int(proof[start + place]) + Int(order[place])
                (unreduced[start + place], carry) = (UInt8(truncatingIfNeeded: carry), carry >> 8)
            }
            bad.append(unreduced)
        }
        for bytes in bad { #expect(!OneOfProof.verify(bytes[...], of: claims, context: [1])) }
    }

    @Test func theSumOfNoCiphertextsIsProvenToBeZero() {
        let claim = ElGamal.Ciphertext.zero.isDecrypted(by: .identity, of: .base(times: secret))
        #expect(OneOfProof.verify(prove([claim], true: 0)[...], of: [claim], context: [1]))
    }

    /// Two proofs with one nonce would reveal the secret.
    @Test func noncesDifferEvenIfTheHedgeRepeats() {
        let simulated = [
            prove(claims(0), true: 0), prove(claims(0), true: 0, hedge: [1]), prove(claims(2), true: 0),
            OneOfProof.prove(claims(0), true: 0, secret: secret, context: [2], hedge: [UInt8]([0])),
        ]
        #expect(Set(simulated.map { $0[64...] }).count == simulated.count)
    }
}
