import CSodium

/// A public element of ristretto255. Unlike a `Point` it may be the identity, which is what a count of zero becomes.
package struct Element: Hashable, Sendable {
    package let encoded: Bytes32

    package static let identity = Element(known: Bytes32())
    package static let generator = Element(Point.generator)

    package init(_ point: Point) { encoded = point.encoded }

    /// nil for anything but a canonical encoding.
    package init?(validating bytes: some Collection<UInt8>) {
        guard let encoded = Bytes32(bytes), encoded.isZero || (try? Point(validating: encoded)) != nil else {
            return nil
        }
        self.encoded = encoded
    }

    private init(known encoded: Bytes32) { self.encoded = encoded }

    // With valid operands, libsodium's only complaint is that a product is the identity. It has written it even then.

    package static func base(times scalar: Scalar) -> Element {
        Sodium.require()
        return Element(
            known: Bytes32 { out in
                _ = scalar.secret.withUnsafeBytes { crypto_scalarmult_ristretto255_base(out.bytes, $0.bytes) }
            })
    }

    package func times(_ scalar: Scalar) -> Element {
        scalar.secret.withUnsafeBytes { factor in
            result { _ = crypto_scalarmult_ristretto255($0, factor.bytes, $1) }
        }
    }

    package static func + (left: Element, right: Element) -> Element {
        right.encoded.withUnsafeBytes { other in left.result { _ = crypto_core_ristretto255_add($0, $1, other.bytes) } }
    }

    package static func - (left: Element, right: Element) -> Element {
        right.encoded.withUnsafeBytes { other in left.result { _ = crypto_core_ristretto255_sub($0, $1, other.bytes) } }
    }

    private func result(of operation: (_ out: UnsafeMutablePointer<UInt8>, _ own: UnsafePointer<UInt8>) -> Void)
        -> Element
    {
        Sodium.require()
        return Element(known: Bytes32 { out in encoded.withUnsafeBytes { operation(out.bytes, $0.bytes) } })
    }
}
