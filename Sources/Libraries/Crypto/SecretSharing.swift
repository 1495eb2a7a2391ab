/// Shamir's secret sharing (Shamir 1979), byte by byte over the field of AES, GF(2⁸): any `needed` shares give the secret, and fewer tell nothing
/// of it but its length. Takes the same time whatever the bytes are.
enum SecretSharing {
    /// - Parameters:
    ///   - needed: at most `total`, which is at most 255.
    /// - Returns: the values at 1, 2, … `total` of polynomials that have the secret at 0.
    static func split(_ secret: SecretBytes, needed: Int, total: Int) -> [SecretBytes] {
        let size = secret.count
        let factors = SecretBytes(random: size * (needed - 1))
        return (1...total).map { place in
            SecretBytes(count: size) { out in
                factors.withUnsafeBytes { factors in
                    // Horner's rule: from the highest power down to the secret.
                    for power in 0..<needed - 1 {
                        for index in 0..<size {
                            out[index] = multiply(out[index] ^ factors[power * size + index], UInt8(place))
                        }
                    }
                }
                secret.withUnsafeBytes { secret in for index in 0..<size { out[index] ^= secret[index] } }
            }
        }
    }

    /// The secret, from as many shares as are needed, all of one length and from different places.
    static func join(_ shares: [(place: UInt8, value: SecretBytes)]) -> SecretBytes {
        SecretBytes(count: shares.first?.value.count ?? 0) { out in
            for (place, value) in shares {
                // Lagrange's polynomial for this place, at 0.
                let weight = shares.reduce(UInt8(1)) { weight, other in
                    other.place == place
                        ? weight : multiply(weight, multiply(other.place, inverse(other.place ^ place)))
                }
                value.withUnsafeBytes { value in
                    for index in out.indices { out[index] ^= multiply(value[index], weight) }
                }
            }
        }
    }

    static func multiply(_ left: UInt8, _ right: UInt8) -> UInt8 {
        var (product, left, right) = (UInt8(0), left, right)
        for _ in 0..<8 {
            product ^= left & (0 &- (right & 1))
            left = (left << 1) ^ (0x1b & (0 &- (left >> 7)))
            right >>= 1
        }
        return product
    }

    /// x²⁵⁴, which is 0 for 0.
    static func inverse(_ number: UInt8) -> UInt8 {
        (0..<6).reduce(multiply(number, number)) { power, _ in
            multiply(multiply(power, number), multiply(power, number))
        }
    }
}
