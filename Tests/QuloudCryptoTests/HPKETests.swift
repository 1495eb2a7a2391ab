import Testing

@testable import QuloudCrypto

@Suite struct HPKETests {
    private func bytes(_ hex: String) throws -> [UInt8] { try #require(Hex.decode(hex)) }

    /// RFC 9180, appendix A.2.1, the message with the number 0.
    @Test func theVectorOfTheStandardHolds() throws {
        let sender = try X25519.KeyPair(
            secret: SecretBytes(copying: bytes("f4ec9b33b792c372c1d2c2063507b684ef925b8c75a42dbcbf57d63ccd381600")))
        let recipient = try X25519.KeyPair(
            secret: SecretBytes(copying: bytes("8057991eef8f1f1af18f4a9491d16a1ce333f695d4db8e38da75975c4478e0fb")))
        #expect(recipient.publicKey.hex == "4310ee97d88cc1f088a5576c77ab0cf5c3ac797f3d95139c6c84b5429c59662a")
        let info = try bytes("4f6465206f6e2061204772656369616e2055726e")
        let message = Array("Beauty is truth, truth beauty".utf8)
        let sealed = try HPKE.seal(
            message, to: recipient.publicKey, info: info, associatedData: Array("Count-0".utf8), from: sender)
        #expect(
            Hex.encode(sealed) == "1afa08d3dec047a643885163f1180476fa7ddb54c6a8029ea33f95796bf2ac4a"
                + "1c5250d8034ec2b784ba2cfd69dbdb8af406cfe3ff938e131f0def8c8b60b4db21993c62ce81883d2dd1b51a28")
        let opened = try HPKE.open(sealed, with: recipient, info: info, associatedData: Array("Count-0".utf8))
        #expect(opened.constantTimeEquals(message))
    }

    @Test func whatIsChangedOrForSomebodyElseStaysClosed() throws {
        let (own, stranger) = (try X25519.KeyPair.generate(), try X25519.KeyPair.generate())
        let sealed = try HPKE.seal("secret", to: own.publicKey, info: [1])
        #expect(sealed.count == 6 + HPKE.overheadCount)
        #expect(try HPKE.open(sealed, with: own, info: [1]).constantTimeEquals("secret"))
        #expect(throws: CryptoError.authenticationFailed) { try HPKE.open(sealed, with: stranger, info: [1]) }
        #expect(throws: CryptoError.authenticationFailed) { try HPKE.open(sealed, with: own, info: [2]) }
        for index in sealed.indices {
            #expect(throws: CryptoError.authenticationFailed) {
                try HPKE.open(flipped(sealed, at: index), with: own, info: [1])
            }
        }
        #expect(throws: CryptoError.authenticationFailed) { try HPKE.open([], with: own, info: [1]) }
        #expect(throws: CryptoError.malformedKey) { try HPKE.seal("secret", to: Bytes32(), info: []) }
    }
}
