/// A proof that `D = x·U` has the same x as `X = x·G`, which tells nothing else of x (Chaum and Pedersen 1992). Non-interactive by strong Fiat–Shamir:
/// the challenge hashes everything that the proof is about.
///
///     c = reduce(BLAKE2b-512(lp("quloud/v1/dleq") ‖ G ‖ U ‖ X ‖ D ‖ k·G ‖ k·U ‖ lp(transcript)))
///     s = k + c·x;   checked with  k·G = s·G − c·X  and  k·U = s·U − c·D        lp(x) = four-byte big-endian length ‖ x
package enum DLEQ {
    /// c and s.
    package struct Proof: Hashable, Sendable {
        package static let encodedCount = 64
        private let challenge: Bytes32
        private let response: Bytes32

        fileprivate init(_ challenge: Scalar, _ response: Scalar) {
            (self.challenge, self.response) = (challenge.published, response.published)
        }

        /// Unchecked; `nil` for another length.
        package init?(encoded: some Collection<UInt8>) {
            guard encoded.count == Self.encodedCount, let challenge = Bytes32(encoded.prefix(32)),
                let response = Bytes32(encoded.suffix(32))
            else { return nil }
            (self.challenge, self.response) = (challenge, response)
        }

        package var encoded: [UInt8] { challenge.bytes + response.bytes }

        /// False, never a trap, for scalars that are not canonical and for whatever gives the identity.
        func holds(for base: Point, _ publicPoint: Point, _ image: Point, transcript: [UInt8]) -> Bool {
            do throws(CryptoError) {
                let (response, challenge) = (try Scalar(canonical: response), try Scalar(canonical: challenge))
                let back = challenge.negated
                let expected = try DLEQ.challenge(
                    [
                        Point.generator, base, publicPoint, image,
                        try Point.base(times: response).plus(publicPoint.times(back)),
                        try base.times(response).plus(image.times(back)),
                    ], transcript)
                return expected.published == self.challenge
            } catch {
                return false
            }
        }
    }

    /// `D` for a secret x, and the proof. The nonce is hedged as in `Schnorr.prove`.
    /// - Parameter hedge: 32 fresh random bytes.
    /// - Throws: `outOfRange` for a hedge of another length, `malformedScalar` for the zero secret.
    static func prove(
        _ secret: Scalar, base: Point, transcript: [UInt8], hedge: [UInt8]
    ) throws(CryptoError) -> (image: Point, proof: Proof) {
        guard hedge.count == 32 else { throw .outOfRange }
        let (publicPoint, image) = (try Point.base(times: secret), try base.times(secret))
        let parts = LengthPrefix.join([base, image, transcript, hedge])
        let wide = BLAKE2b.secretHash([parts], key: secret.secret, personal: "quloud/v1/dleq", count: 64)
        let nonce = try Scalar(reducing64: wide)
        let challenge = try challenge(
            [Point.generator, base, publicPoint, image, try Point.base(times: nonce), try base.times(nonce)],
            transcript)
        return (image, Proof(challenge, nonce.adding(challenge.multiplied(by: secret))))
    }

    private static func challenge(_ points: [Point], _ transcript: [UInt8]) throws(CryptoError) -> Scalar {
        var hasher = BLAKE2bHasher(key: nil, personal: nil, count: 64)
        hasher.updateField("quloud/v1/dleq")
        for point in points { hasher.update(point) }
        hasher.updateField(transcript)
        var wide = [UInt8](repeating: 0, count: 64)
        wide.withUnsafeMutableBytes { hasher.write(to: $0) }
        return try Scalar(reducing64: wide)
    }
}

extension Scalar {
    /// For one that says nothing by itself, and may leave guarded memory.
    fileprivate var published: Bytes32 { secret.withUnsafeBytes { raw in Bytes32 { $0.copyMemory(from: raw) } } }
}
