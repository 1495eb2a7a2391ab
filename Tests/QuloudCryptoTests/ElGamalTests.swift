import Testing

@testable import QuloudCrypto

@Suite struct ElGamalTests {
    @Test func theIdentityIsAnElementAndOtherBadEncodingsAreNot() {
        let (element, zero) = (Element.base(times: .random()), Scalar(0))
        #expect(Element(validating: [UInt8](repeating: 0, count: 32)) == .identity)
        #expect(element - element == .identity && element + .identity == element)
        #expect(element.times(zero) == .identity && Element.base(times: zero) == .identity)
        #expect(Element.identity.times(.random()) == .identity)
        var highBit = element.encoded.bytes
        highBit[31] |= 0x80
        let bad = [[], [UInt8](repeating: 0xFF, count: 32), [1] + [UInt8](repeating: 0, count: 31), highBit]
        for bytes in bad + [element.encoded.bytes + [0]] { #expect(Element(validating: bytes) == nil, "\(bytes)") }
    }

    @Test(arguments: [[], [0, 0], [1, 0, 1], [200, 100]] as [[UInt8]])
    func sumsDecryptWithAllPartsOfTheKeyOnly(numbers: [UInt8]) {
        let secrets = [Scalar.random(), .random()]
        let key = secrets.map(Element.base).reduce(.identity, +)
        let sum = numbers.map { ElGamal.Ciphertext($0, to: key, randomness: .random()) }.reduce(.zero, +)
        let (plain, total) = (secrets.reduce(sum.beta) { $0 - sum.alpha.times($1) }, numbers.map(Int.init).reduce(0, +))
        #expect(ElGamal.numbers(of: [plain], max: total) == [total])
        #expect(ElGamal.Ciphertext(encoded: sum.encoded[...]) == sum)
        #expect(ElGamal.Ciphertext(encoded: sum.encoded.dropLast()) == nil)
        if total > 0 {
            #expect(ElGamal.numbers(of: [plain], max: total - 1) == nil)
            #expect(ElGamal.numbers(of: [sum.beta - sum.alpha.times(secrets[0])], max: 300) == nil)
        }
    }
}
