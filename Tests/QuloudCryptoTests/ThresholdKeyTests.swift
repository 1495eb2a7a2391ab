import Testing

@testable import QuloudCrypto

@Suite struct ThresholdKeyTests {
    private static let secret = SecretBytes(copying: [UInt8](repeating: 7, count: 32))
    private static let label = Array("label".utf8)

    private static func seed(_ byte: UInt8) -> SecretBytes { SecretBytes(copying: [UInt8](repeating: byte, count: 32)) }

    /// Of a key with its parts, sealed to.
    private struct Dealt {
        let key: ThresholdKey
        let parts: [SecretBytes]
        let box: ThresholdBox

        init(_ needed: Int, of total: Int, seed: UInt8 = 1) throws {
            (key, parts) = try ThresholdKey.deal(
                from: ThresholdKeyTests.seed(seed), needed: needed, total: total)
            box = try ThresholdBox.seal(
                ThresholdKeyTests.secret, to: key, label: ThresholdKeyTests.label, from: ThresholdKeyTests.seed(seed))
        }

        func contribution(_ place: Int, _ transcript: [UInt8] = [1]) throws -> ThresholdBox.Contribution {
            try box.contribution(
                of: parts[place - 1], transcript: transcript, hedge: [UInt8](repeating: UInt8(place), count: 32))
        }

        func open(_ places: [Int]) throws -> SecretBytes {
            let given = try places.map { (UInt8($0), try contribution($0)) }
            return try box.open(
                with: Dictionary(given, uniquingKeysWith: { $1 }), of: key, label: ThresholdKeyTests.label)
        }
    }

    @Test(arguments: [(1, 1), (1, 4), (2, 3), (3, 5), (15, 15)])
    func anyThatAreEnoughOpenIt(needed: Int, total: Int) throws {
        let dealt = try Dealt(needed, of: total)
        for (index, part) in dealt.parts.enumerated() {
            for place in 1...total {
                #expect(dealt.key.has(part, at: UInt8(place)) == (needed == 1 || place == index + 1))
            }
        }
        for start in 0..<total {
            let places = (0..<needed).map { (start + $0 * 2) % total + 1 }
            guard Set(places).count == needed else { continue }
            #expect(try dealt.open(places).constantTimeEquals(Self.secret))
        }
        guard needed > 1 else { return }
        #expect(throws: CryptoError.outOfRange) { try dealt.open(Array(1..<needed)) }
    }

    @Test func partsOfTwoDealingsDoNotMix() throws {
        let (one, other) = (try Dealt(2, of: 3), try Dealt(2, of: 3, seed: 2))
        let mixed = [UInt8(1): try one.contribution(1), 2: try other.contribution(2)]
        #expect(throws: CryptoError.authenticationFailed) {
            try one.box.open(with: mixed, of: one.key, label: Self.label)
        }
        #expect(!one.key.has(other.parts[0], at: 1) && !one.key.has(one.parts[0], at: 2))
        #expect(!one.key.has(SecretBytes(copying: [UInt8](repeating: 0, count: 32)), at: 1))
        #expect(!one.key.has(SecretBytes(copying: [UInt8](repeating: 255, count: 32)), at: 1))
        // Commitments to another polynomial, of which more are needed, fit no part.
        let longer = try #require(ThresholdKey(commitments: one.key.commitments + [Point.generator]))
        #expect(!longer.has(one.parts[0], at: 1))
        #expect(ThresholdKey(commitments: []) == nil)
    }

    @Test func whoGivesSomethingElseIsFoundOut() throws {
        let dealt = try Dealt(2, of: 3)
        let right = try dealt.contribution(1)
        #expect(dealt.box.accepts(right, at: 1, of: dealt.key, transcript: [1]))
        // For another request, from another place, or of another box.
        #expect(!dealt.box.accepts(right, at: 1, of: dealt.key, transcript: [2]))
        #expect(!dealt.box.accepts(right, at: 2, of: dealt.key, transcript: [1]))
        #expect(!dealt.box.accepts(right, at: 0, of: dealt.key, transcript: [1]))
        #expect(!dealt.box.accepts(try Dealt(2, of: 3, seed: 9).contribution(1), at: 1, of: dealt.key, transcript: [1]))
        let bytes = right.encoded
        #expect(ThresholdBox.Contribution(encoded: bytes) == right && bytes.count == 96)
        for index in bytes.indices {
            var wrong = bytes
            wrong[index] ^= 1
            let read = ThresholdBox.Contribution(encoded: wrong)
            #expect(read.map { dealt.box.accepts($0, at: 1, of: dealt.key, transcript: [1]) } != true)
        }
        // The identity, and a scalar that is written otherwise.
        #expect(ThresholdBox.Contribution(encoded: [UInt8](repeating: 0, count: 96)) == nil)
        let high = Array(bytes.prefix(64)) + [UInt8](repeating: 255, count: 32)
        let read = ThresholdBox.Contribution(encoded: high)
        #expect(read.map { dealt.box.accepts($0, at: 1, of: dealt.key, transcript: [1]) } != true)
    }

    @Test func labelsAndNumbersAreChecked() throws {
        let dealt = try Dealt(1, of: 2)
        #expect(throws: CryptoError.authenticationFailed) {
            try dealt.box.open(with: [1: dealt.contribution(1)], of: dealt.key, label: [1])
        }
        for (needed, total) in [(0, 3), (4, 3), (1, 16)] {
            #expect(throws: CryptoError.outOfRange) {
                try ThresholdKey.deal(from: Self.seed(1), needed: needed, total: total)
            }
        }
    }

    @Test func anIdentityIsAlsoAnAddress() throws {
        let signing = try Ed25519.KeyPair(seed: Self.seed(3))
        let keys = try X25519.KeyPair(of: signing)
        #expect(try X25519.key(of: signing.publicKey) == keys.publicKey)
        let sealed = try HPKE.seal(Self.secret, to: X25519.key(of: signing.publicKey), info: [1])
        #expect(try HPKE.open(sealed, with: keys, info: [1]).constantTimeEquals(Self.secret))
        #expect(throws: CryptoError.malformedKey) { try X25519.key(of: Bytes32()) }
    }
}
