/// A proof that one of some claims is true, which does not tell which (Cramer, Damgård and Schoenmakers 1994). With a
/// single claim it is Chaum and Pedersen's proof. Unlike `DLEQ`, it allows the identity everywhere.
///
///     A_i = s_i·G − c_i·X_i      B_i = s_i·U_i − c_i·D_i
///     Σ c_i = reduce(BLAKE2b-512(lp("quloud/v1/one_of") ‖ lp(context) ‖ G ‖ for each i: U_i ‖ X_i ‖ D_i ‖ A_i ‖ B_i))
///
/// The proof is c_i ‖ s_i for each claim.
package enum OneOfProof {
    /// "I know x with `key` = x·G and `image` = x·`base`."
    package struct Claim: Sendable {
        let base: Element
        let key: Element
        let image: Element

        package init(base: Element, key: Element, image: Element) {
            (self.base, self.key, self.image) = (base, key, image)
        }
    }

    package static let countPerClaim = 64

    /// A false claim gives a proof that does not verify.
    /// - Parameter hedge: fresh random bytes. Nonces also depend on the secret and the statement.
    package static func prove(
        _ claims: [Claim], true index: Int, secret: Scalar, context: [UInt8], hedge: some ByteView
    ) -> [UInt8] {
        let statement = claims.flatMap { $0.base.encoded.bytes + $0.key.encoded.bytes + $0.image.encoded.bytes }
        let seed = KDF.derive(from: secret.secret, purpose: "one-of-proof", fields: [statement, context, hedge])
        // Every claim is first simulated, so that the work does not depend on which one is true.
        var parts = claims.indices.map { (c: Scalar(from: seed, 2 * $0), s: Scalar(from: seed, 2 * $0 + 1)) }
        let missing = parts.reduce(challenge(claims, parts, context)) { $0.subtracting($1.c) }
        parts[index] = (parts[index].c.adding(missing), parts[index].s.adding(missing.multiplied(by: secret)))
        return parts.flatMap { [$0.c, $0.s] }.flatMap { $0.secret.withUnsafeBytes { Array($0) } }
    }

    /// False, never a trap, for any other length and for scalars that are not canonical.
    package static func verify(_ proof: ArraySlice<UInt8>, of claims: [Claim], context: [UInt8]) -> Bool {
        guard !claims.isEmpty, proof.count == claims.count * countPerClaim else { return false }
        let parts = try? stride(from: proof.startIndex, to: proof.endIndex, by: countPerClaim).map {
            (c: try Scalar(canonical: proof[$0..<$0 + 32]), s: try Scalar(canonical: proof[$0 + 32..<$0 + 64]))
        }
        guard let parts else { return false }
        return parts.reduce(challenge(claims, parts, context)) { $0.subtracting($1.c) }.isZero
    }

    private static func challenge(_ claims: [Claim], _ parts: [(c: Scalar, s: Scalar)], _ context: [UInt8]) -> Scalar {
        var hasher = BLAKE2bHasher(key: nil, personal: nil, count: 64)
        hasher.updateField("quloud/v1/one_of")
        hasher.updateField(context)
        hasher.update(Point.generator)
        for (claim, part) in zip(claims, parts) {
            let commitments = [
                Element.base(times: part.s) - claim.key.times(part.c),
                claim.base.times(part.s) - claim.image.times(part.c),
            ]
            for element in [claim.base, claim.key, claim.image] + commitments { hasher.update(element.encoded) }
        }
        return Scalar(wide: SecretBytes(count: 64) { hasher.write(to: $0) })
    }
}

extension Scalar {
    /// The scalar of that number which a seed gives.
    package init(from seed: SecretBytes, _ number: Int) {
        let context = withUnsafeBytes(of: UInt32(clamping: number).bigEndian) { Array($0) }
        self.init(wide: KDF.derive(from: seed, purpose: "numbered-scalar", context: context, count: 64))
    }

    fileprivate init(wide: SecretBytes) {
        guard let scalar = try? Scalar(reducing64: wide) else { preconditionFailure("a hash of 64 bytes") }
        self = scalar
    }
}
