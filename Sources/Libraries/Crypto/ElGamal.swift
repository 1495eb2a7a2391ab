/// Exponential ElGamal over ristretto255: m becomes (r·G, r·Y + m·G). Sums of ciphertexts encrypt the sums of their
/// numbers, and small numbers can be found again.
package enum ElGamal {
    package struct Ciphertext: Hashable, Sendable {
        package static let encodedCount = 64
        /// Zero, without randomness: where a sum begins.
        package static let zero = Ciphertext(.identity, .identity)

        package let alpha: Element
        package let beta: Element

        init(_ alpha: Element, _ beta: Element) { (self.alpha, self.beta) = (alpha, beta) }

        package init(_ number: UInt8, to key: Element, randomness: Scalar) {
            self.init(.base(times: randomness), key.times(randomness) + .base(times: Scalar(number)))
        }

        package init?(encoded: ArraySlice<UInt8>) {
            guard let alpha = Element(validating: encoded.prefix(32)),
                let beta = Element(validating: encoded.dropFirst(32))
            else { return nil }
            self.init(alpha, beta)
        }

        package var encoded: [UInt8] { alpha.encoded.bytes + beta.encoded.bytes }

        package static func + (left: Ciphertext, right: Ciphertext) -> Ciphertext {
            Ciphertext(left.alpha + right.alpha, left.beta + right.beta)
        }

        /// The encrypting party's claims that it holds 0, and that it holds 1.
        package func isBit(under key: Element) -> [OneOfProof.Claim] {
            [beta, beta - .generator].map { OneOfProof.Claim(base: key, key: alpha, image: $0) }
        }

        /// The claim of a key's owner that `share` is its part of the decryption. With `beta`, that it holds 0.
        package func isDecrypted(by share: Element, of key: Element) -> OneOfProof.Claim {
            OneOfProof.Claim(base: alpha, key: key, image: share)
        }
    }

    /// The m of each m·G; nil if one is not in 0...`max`.
    package static func numbers(of elements: [Element], max: Int) -> [Int]? {
        var (table, multiple) = ([Element: Int](), Element.identity)
        for number in 0...max {
            table[multiple] = number
            multiple = multiple + .generator
        }
        let numbers = elements.compactMap { table[$0] }
        return numbers.count == elements.count ? numbers : nil
    }
}
