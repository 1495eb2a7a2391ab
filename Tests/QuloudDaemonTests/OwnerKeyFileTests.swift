import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudTestKit
import Testing

@testable import QuloudDaemon

@Suite struct OwnerKeyFileTests {
    private let root = SecretBytes(random: OwnerKeys.rootCount)
    private func passphrase(_ text: String) -> SecretBytes { SecretBytes(copying: Array(text.utf8)) }
    private func locked() throws -> String {
        try LockedOwnerKey(root, lock: OwnerKeyFile.Lock(passphrase("correct horse"), parameters: .lightest)).text
    }

    @Test func onlyThePassphraseOpensIt() throws {
        let key = try #require(try LockedOwnerKey(Array(locked().utf8), path: "owner.key"))
        #expect(try key.headKey == OwnerKeys(root: root).headKey)
        #expect(try key.opened(with: passphrase("correct horse"))?.root.constantTimeEquals(root) == true)
        #expect(try key.opened(with: passphrase("correct horsf")) == nil)
    }

    @Test func aCommandTakesThePassphraseOfTheService() throws {
        let folder = try TestFolder()
        let key = try #require(try LockedOwnerKey(Array(locked().utf8), path: "owner.key"))
        var source = PassphraseSource(Configuration(), environment: [:])
        source.stored = folder.path + "/quloud.passphrase"
        let file = OwnerKeyFile(path: folder.path + "/owner.key")
        try KeyFile.write(Array(key.text.utf8), to: Array(file.path.utf8))
        #expect(try source.openingAsService(key, path: file.path) == nil)
        try KeyFile.write(Array("the next one\n".utf8), to: Array(source.stored.utf8))
        #expect(throws: Failure.self) { try source.openingAsService(key, path: file.path) }
        #expect(try !source.isOpenedAsService(file))
        try KeyFile.write(Array("correct horse\n".utf8), to: Array(source.stored.utf8), replacing: true)
        try #require(try source.isOpenedAsService(file))
        #expect(try source.unlocking(key, path: file.path).root.constantTimeEquals(root))
    }

    /// Neither weakened nor torn.
    @Test func aDamagedFileIsNamed() throws {
        let lines = try locked().split(separator: "\n").map(String.init)
        for (line, text) in [
            (2, "1 67108864"), (2, "2 1024"), (2, "2 99999999999999999999"), (1, "00"), (3, "zz"), (4, ""),
        ] {
            var damaged = lines
            damaged[line] = text
            #expect(throws: Failure.self) {
                try LockedOwnerKey(Array(damaged.joined(separator: "\n").utf8), path: "owner.key")
            }
        }
        #expect(try LockedOwnerKey(Array("quloud owner key 1\n".utf8), path: "owner.key") == nil)
        var other = lines
        other[1] = String(repeating: "0", count: 64)
        let key = try #require(try LockedOwnerKey(Array(other.joined(separator: "\n").utf8), path: "owner.key"))
        #expect(try key.opened(with: passphrase("correct horse")) == nil)
    }
}
