import Testing

@testable import QuloudConfiguration

/// A setting that starts a large upload says so, and names the cheaper way.
@Suite struct CostlyChangeTests {
    private var before: Configuration {
        var configuration = Configuration()
        var set = Configuration.Backup()
        set.name = "papers"
        set.vault = "secret"
        configuration.backups = [set]
        return configuration
    }

    @Test func morePiecesOfferToConvertEachVault() throws {
        var after = before
        after.owner.pieces = "4 of 8"
        let change = try #require(RedundancyChange(from: before, to: after))
        let text = try #require(change.text(storedBytes: nil))
        #expect(text.contains("from 3 to 5 replicas") && text.contains("`quloud convert` and `quloud convert secret`"))
        #expect(change.text(storedBytes: 0) == nil)
    }

    @Test func moreReplicasCannotBeConverted() throws {
        var after = before
        after.owner.quorum = 4
        #expect(RedundancyChange(from: before, to: after)?.text(storedBytes: 1000)?.contains("convert") == false)
        #expect(Reupload.warnings(from: before, to: after).isEmpty)
    }

    @Test func anotherVaultMeansAnotherUpload() {
        var after = before
        after.backups[0].vault = "other"
        #expect(Reupload.warnings(from: before, to: after).count == 1)
    }
}
