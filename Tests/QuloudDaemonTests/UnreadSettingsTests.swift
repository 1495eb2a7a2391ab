import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudDaemon

@Suite struct UnreadSettingsTests {
    @Test func settingsSavedDuringTheWaitAreNotTakenForTheUnreadOnes() async throws {
        let catalog = InMemoryOwnerCatalog()
        func save(_ text: String, head: UInt64) async throws -> UInt64 {
            let time = Timestamp(seconds: 1)
            let entries = SettingsPart.split(Array(text.utf8)).map { CustodyEntry(.settingsSaved($0), at: time) }
            return try await catalog.append(entries, head: head).log.size
        }
        let atTheRecovery = try await save("unread", head: 1)
        let later = try await save("of a lost fork", head: 2)
        #expect(try await catalog.savedSettings(below: atTheRecovery) == Array("unread".utf8))
        #expect(try await catalog.savedSettings(below: later) == Array("of a lost fork".utf8))
    }
}
