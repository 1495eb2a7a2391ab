import QuloudCrypto
import QuloudSharing
import Testing

@Suite struct PassphraseKeyTests {
    private func normalised(_ bytes: some Collection<UInt8>) -> [UInt8]? {
        PassphraseKey.normalised(SecretBytes(copying: Array(bytes)))?.withUnsafeBytes { Array($0) }
    }

    @Test(arguments: ["sieben grüne Leitern ", "sieben\u{A0}gru\u{308}ne  Leitern", "\tsieben grüne Leitern\n \n"])
    func theSameWordsAreTheSamePassphrase(text: String) {
        #expect(normalised(text.utf8) == Array("sieben gr\u{FC}ne Leitern".utf8))
    }

    @Test func anotherEncodingIsRefused() {
        #expect(normalised([0x67, 0x72, 0xFC, 0x6E]) == nil)
    }
}
