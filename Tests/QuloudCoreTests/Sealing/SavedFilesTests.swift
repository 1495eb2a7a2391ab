import QuloudCore
import QuloudCrypto
import Testing

@Suite struct SavedFilesTests {
    private let token = SavedFiles.Name(.notification, "/t")

    private func keys(_ number: UInt8) throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
    }

    @Test func theBytesAreThoseOfTheSpecification() throws {
        let files = SavedFiles([token: .bytes([7, 8]), .init(.excludes, "/e"): .tooLarge])
        let expected = "0100000002" + "01000000022f7400000000020708" + "04000000022f650100000000"
        #expect(Hex.encode(files.encoded) == expected)
        #expect(try SavedFiles(encoded: files.encoded) == files)
    }

    @Test func onlyThePhraseOpensThem() throws {
        let secret = Array("a token that must not show".utf8)
        let sealed = try keys(1).seal(SavedFiles([token: .bytes(secret)]))
        #expect(sealed.firstRange(of: secret) == nil)
        #expect(try keys(1).openFiles(sealed)[token] == .bytes(secret))
        #expect(throws: CryptoError.self) { try keys(2).openFiles(sealed) }
        #expect(throws: CryptoError.self) { try keys(1).openHead(sealed) }
    }

    @Test(arguments: [0, 1]) func whatDoesNotFitIsMarkedAndDisplacesNoToken(excess: Int) throws {
        let name = SavedFiles.Name(.excludes, "/e")
        let space = SavedFiles.sizeMax - SavedFiles([token: .bytes([1]), name: .bytes([])]).encoded.count
        let files = SavedFiles([token: .bytes([1]), name: .bytes([UInt8](repeating: 42, count: space + excess))])
        #expect(files[token] == .bytes([1]))
        #expect((files[name] == .tooLarge) == (excess == 1))
        #expect(try keys(1).seal(files).count <= SealedChunk.plainSizeMax)
    }
}
