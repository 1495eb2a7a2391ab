import QuloudCrypto
import Testing

@testable import QuloudCore

@Suite struct SettingsPartTests {
    private func entries(_ settings: [UInt8]) -> [CustodyEntry] {
        SettingsPart.split(settings).map { CustodyEntry(.settingsSaved($0), at: Timestamp(milliseconds: 1)) }
    }

    @Test func theLastCompleteSettingsCount() throws {
        let (small, large): ([UInt8], [UInt8]) = ([1], (0..<9000).map { UInt8(truncatingIfNeeded: $0) })
        for entry in entries(large) { #expect(try CustodyEntry(encoded: entry.encoded) == entry) }
        #expect(SettingsPart.newest(in: entries(small) + entries(large)) == large)
        #expect(SettingsPart.newest(in: entries(small) + Array(entries(large).dropLast())) == small)
        #expect(SettingsPart.newest(in: entries(small) + Array(entries(large).dropFirst())) == small)
        #expect(SettingsPart.newest(in: entries(large) + entries([])) == [])
        #expect(SettingsPart.newest(in: []) == nil)
    }

    @Test func theBytesOfAnEntryAreFixed() {
        let hex = entries([0xaa, 0xbb]).map { Hex.encode($0.encoded) }
        #expect(hex == ["1c00000000000000010000000100000002aabb"])
    }
}
