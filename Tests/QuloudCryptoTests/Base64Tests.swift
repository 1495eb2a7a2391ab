import QuloudCrypto
import Testing

@Suite struct Base64Tests {
    @Test func onlyWhatEncodeWritesIsRead() {
        #expect(Base64.decode("QUJD") == Array("ABC".utf8))
        for text in ["QU\u{333}", "QUé", "QUJ", "QU J", "QR=="] { #expect(Base64.decode(text) == nil, "\(text)") }
    }
}
