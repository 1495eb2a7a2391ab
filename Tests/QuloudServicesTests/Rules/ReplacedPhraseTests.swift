import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// A recovery with a replaced phrase, from a source that has missed the change.
@Suite(.virtualTime) struct ReplacedPhraseTests {
    private func checkPhrase(_ home: Home) async throws -> Failure? {
        let words = try RecoveryWords.encode(SecretBytes(copying: TokenBench.bytes(8)))
        do { try await home.perform(PhraseCheckRequest(words)) } catch { return Failure(explaining: error) }
        return nil
    }

    /// Only friend2 sees the change, and is off until the machine has been recovered from friend1.
    /// - Parameter laterBackups: made under the new phrase. Their heads take the place of the old one's last word.
    private func recoverWithOldPhrase(_ home: Home, laterBackups: Int) async throws -> OwnerService {
        home.settings.namesSources = true
        try await home.backUp()
        home.holders[0].connection.setCut(true)
        home.settings.quorum = 1
        home.restart()
        let node = try await home.node()
        var owner = try node.owner()
        let keys = try OwnerKeys(root: SecretBytes(copying: TokenBench.bytes(5)))
        _ = try await owner.changeRoot(to: keys) { _ in }
        owner.context = owner.context.with(keys)
        for _ in 0..<laterBackups { _ = try await node.with(owner).perform(BackupRequest(set: "home")) { _ in } }
        home.holders[0].connection.setCut(false)
        home.holders[1].connection.setCut(true)
        home.loseMachine()
        #expect(try await home.perform(RecoverRequest()).awaited?.map(\.name) == ["friend2"])
        #expect(try await checkPhrase(home)?.kind == .history)
        home.holders[1].connection.setCut(false)
        return try await home.node().owner()
    }

    @Test func aHolderThatKnowsOfTheNewPhraseSaysSo() async throws {
        try await Home.with(holders: 2) { home in
            let owner = try await recoverWithOldPhrase(home, laterBackups: 0)
            await #expect(throws: RecoverError.replaced) { try await owner.hearSources { _ in } }
            let finding = try await home.findings().first { $0.name == .recoveryWaits }
            #expect(finding?.text.contains("has been replaced") == true)
            #expect(finding?.hint.contains("`quloud recover` with the new phrase") == true)
            try await home.perform(GiveUpSourcesRequest(["friend2"]))
            #expect(try await checkPhrase(home)?.kind == .wrongKey)
        }
    }

    @Test func aHolderWithChunksButNoHeadStaysAwaited() async throws {
        try await Home.with(holders: 2) { home in
            let owner = try await recoverWithOldPhrase(home, laterBackups: 3)
            for _ in 0..<2 { try await owner.hearSources { _ in } }
            #expect(try await owner.awaitedSources()?.map(\.phrase) == [.doubted], "it counts as having nothing newer")
            #expect(try await checkPhrase(home) != nil)
            await #expect(throws: Failure.self) { try await home.backUp() }
        }
    }

    @Test func aPeerWithoutAHeadIsBelievedOnceAnotherHasShownOne() throws {
        let (empty, full) = (try TokenBench.keys(1).id, try TokenBench.keys(2).id)
        let disk = OwnStore("usb", id: try TokenBench.keys(3).id, at: StoreSite("/mnt/usb"))
        var record = RecoveryRecord(at: Timestamp(milliseconds: 5))
        record.expect([.init(disk), .init(member: empty, name: "empty"), .init(member: full, name: "full")])
        record.hear(from: [disk.id, empty], headless: [empty])
        #expect(record.awaited.map(\.name) == ["empty", "full"])
        record.hear(from: [full], holding: [full])
        #expect(record.awaited.isEmpty)
    }
}
