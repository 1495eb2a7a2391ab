/// The public side of a key of which several have a part each. As many parts as are needed open what was sealed to it (`ThresholdBox`), and the key is
/// never in one place again once it was dealt.
package struct ThresholdKey: Hashable, Sendable {
    package static let totalMax = 15

    /// To the coefficients of a `Polynomial`: as many as parts are needed. The first is the key's own public point.
    package let commitments: [Point]

    /// `nil` for none, and for more than there can be parts.
    package init?(commitments: [Point]) {
        guard 1...Self.totalMax ~= commitments.count else { return nil }
        self.commitments = commitments
    }

    package var needed: Int { commitments.count }

    /// `X`, the public side of one part: the polynomial at its place, over the commitments.
    /// - Throws: `malformedPoint` for commitments that were made so that it is the identity.
    func publicPoint(at place: UInt8) throws(CryptoError) -> Point {
        let factor = Scalar(place)
        var sum: Point?
        for commitment in commitments.reversed() {
            sum = try sum.map { (sum) throws(CryptoError) in try sum.times(factor).plus(commitment) } ?? commitment
        }
        guard let sum else { throw .malformedPoint }
        return sum
    }

    /// Whether a part is the one that was dealt to this place.
    package func has(_ part: SecretBytes, at place: UInt8) -> Bool {
        guard place > 0, let scalar = try? Scalar(canonical: part), let own = try? Point.base(times: scalar) else {
            return false
        }
        return own == (try? publicPoint(at: place))
    }

    /// A new key with its parts, which are canonical scalars: for places 1, 2, … The same seed deals the same again.
    /// - Parameters:
    ///   - seed: 32 bytes that are used for nothing else.
    ///   - total: not less than are needed.
    /// - Throws: `outOfRange` for numbers that make no sense.
    package static func deal(
        from seed: SecretBytes, needed: Int, total: Int
    ) throws(CryptoError) -> (key: ThresholdKey, parts: [SecretBytes]) {
        guard needed >= 1, needed...totalMax ~= total else { throw .outOfRange }
        let polynomial = Polynomial(
            try (0..<needed).map { (power) throws(CryptoError) in
                try Scalar(
                    reducing64: KDF.derive(
                        from: seed, purpose: "coefficient", context: [UInt8(power)], count: 64))
            })
        guard let key = ThresholdKey(commitments: try polynomial.commitments()) else { throw .outOfRange }
        return (key, (1...total).map { polynomial.value(at: UInt8($0)).secret })
    }
}

/// A secret that parts of a threshold key open together: a key agreement with the key's public point, as in ElGamal's scheme, and an AEAD under what comes
/// of it.
package struct ThresholdBox: Hashable, Sendable {
    /// `U`.
    package let base: Point
    package let sealed: [UInt8]
    /// Bytes that sealing adds.
    package static let overheadCount = AEAD.tagCount

    package init(base: Point, sealed: [UInt8]) { (self.base, self.sealed) = (base, sealed) }

    /// - Parameters:
    ///   - label: what it is about. Whoever opens it says the same.
    ///   - seed: 32 bytes that seal this secret and no other.
    package static func seal(
        _ secret: SecretBytes, to key: ThresholdKey, label: [UInt8], from seed: SecretBytes
    ) throws(CryptoError) -> ThresholdBox {
        let own = try Scalar(reducing64: KDF.derive(from: seed, purpose: "box", count: 64))
        let (base, shared) = (try Point.base(times: own), try key.commitments[0].times(own))
        let sealed = try AEAD.seal(
            secret, key: boxKey(shared, base, key, label), nonce: nonce, associatedData: label)
        return ThresholdBox(base: base, sealed: sealed)
    }

    /// What one part gives towards opening it. To be told to nobody but whoever may open it: as many as are needed open it.
    package struct Contribution: Hashable, Sendable {
        package static let encodedCount = Bytes32.count + DLEQ.Proof.encodedCount
        fileprivate let image: Point
        fileprivate let proof: DLEQ.Proof

        fileprivate init(_ image: Point, _ proof: DLEQ.Proof) { (self.image, self.proof) = (image, proof) }

        /// Unchecked, but for its form.
        package init?(encoded: some ByteView) {
            let bytes = encoded.withRawBytes { Array($0) }
            guard bytes.count == Self.encodedCount, let point = Bytes32(bytes.prefix(Bytes32.count)),
                let image = try? Point(validating: point),
                let proof = DLEQ.Proof(encoded: bytes.dropFirst(Bytes32.count))
            else { return nil }
            self.init(image, proof)
        }

        package var encoded: [UInt8] { image.encoded.bytes + proof.encoded }
    }

    /// - Parameters:
    ///   - transcript: what it is given for. Whoever checks it says the same.
    ///   - hedge: 32 fresh random bytes.
    package func contribution(
        of part: SecretBytes, transcript: [UInt8], hedge: [UInt8]
    ) throws(CryptoError) -> Contribution {
        let (image, proof) = try DLEQ.prove(
            Scalar(canonical: part), base: base, transcript: transcript, hedge: hedge)
        return Contribution(image, proof)
    }

    /// Whether this is what the part at that place gives.
    package func accepts(
        _ contribution: Contribution, at place: UInt8, of key: ThresholdKey, transcript: [UInt8]
    ) -> Bool {
        guard place > 0, let publicPoint = try? key.publicPoint(at: place) else { return false }
        return contribution.proof.holds(for: base, publicPoint, contribution.image, transcript: transcript)
    }

    /// - Parameter contributions: by their places; accepted, and as many as are needed.
    /// - Throws: `outOfRange` for too few, `authenticationFailed` when it was not sealed to this key for this.
    package func open(
        with contributions: [UInt8: Contribution], of key: ThresholdKey, label: [UInt8]
    ) throws(CryptoError) -> SecretBytes {
        let chosen = contributions.sorted { $0.key < $1.key }.prefix(key.needed)
        guard chosen.count == key.needed, !chosen.contains(where: { $0.key == 0 }) else { throw .outOfRange }
        var shared: Point?
        for (place, contribution) in chosen {
            let part = try contribution.image.times(Polynomial.weight(of: place, among: chosen.map(\.key)))
            shared = try shared.map { (sum) throws(CryptoError) in try sum.plus(part) } ?? part
        }
        guard let shared else { throw .outOfRange }
        return try AEAD.openSecret(
            sealed, key: Self.boxKey(shared, base, key, label), nonce: Self.nonce, associatedData: label)
    }

    /// One key, one message.
    private static let nonce = [UInt8](repeating: 0, count: AEAD.nonceCount)

    private static func boxKey(_ shared: Point, _ base: Point, _ key: ThresholdKey, _ label: [UInt8]) -> SecretBytes {
        SecretBytes(count: AEAD.keyCount) { out in
            var hasher = BLAKE2bHasher(key: nil, personal: "quloud/v1/box", count: AEAD.keyCount)
            for point in [shared, base, key.commitments[0]] { hasher.updateField(point) }
            hasher.updateField(label)
            hasher.write(to: out)
        }
    }
}
