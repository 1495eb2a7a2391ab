/// A polynomial over the scalars of ristretto255 with a secret at 0. Any of its values, as many as it has coefficients, give the secret, and fewer tell
/// nothing of it (Shamir 1979). Commitments to the coefficients let whoever has a value check it (Feldman 1987).
struct Polynomial: Sendable {
    /// The lowest power first; not empty.
    private let coefficients: [Scalar]

    init(_ coefficients: [Scalar]) { self.coefficients = coefficients }

    /// - Parameter place: 1 or more, or the secret is out.
    func value(at place: UInt8) -> Scalar {
        let place = Scalar(place)
        return coefficients.reversed().reduce(Scalar(0)) { $0.multiplied(by: place).adding($1) }
    }

    /// - Throws: `malformedScalar` when a coefficient is zero.
    func commitments() throws(CryptoError) -> [Point] {
        try coefficients.map { (factor) throws(CryptoError) in try Point.base(times: factor) }
    }

    /// What the value at one of some places counts in their sum, which is the one at 0: Lagrange's polynomial.
    static func weight(of place: UInt8, among places: some Collection<UInt8>) -> Scalar {
        places.reduce(Scalar(1)) { weight, other in
            guard other != place else { return weight }
            let other = Scalar(other)
            return weight.multiplied(by: other).multiplied(by: other.subtracting(Scalar(place)).inverted)
        }
    }
}
