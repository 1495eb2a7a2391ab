import QuloudCore
import QuloudS3
import Testing

@Suite struct BucketRuleTests {
    private static let old =
        "<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration>"
    private static let expiry = "<Expiration><Days>9</Days></Expiration>"

    @Test(arguments: [
        (old, true, false), (expiry, false, true), ("<Filter><Prefix>nas/0</Prefix></Filter>" + expiry, false, true),
        ("<Filter><Prefix>logs/</Prefix></Filter>" + expiry + old, false, false),
        ("<Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>" + expiry, false, false),
        ("<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>", false, false),
        ("<Transition><StorageClass>DEEP_ARCHIVE</StorageClass></Transition>", false, true),
        ("<Transition><StorageClass>STANDARD_IA</StorageClass></Transition>", false, false),
    ])
    func lifecycleRulesAreJudgedOneByOne(rule: String, expiresOld: Bool, expiresObjects: Bool) throws {
        let disabled = "<Rule><Status>Disabled</Status>\(Self.expiry)\(Self.old)</Rule>"
        let text =
            "<LifecycleConfiguration>\(disabled)<Rule><Status>Enabled</Status>\(rule)</Rule></LifecycleConfiguration>"
        let found = try #require(S3Lifecycle(Array(text.utf8), prefix: "nas/"))
        #expect(found.expiresOldVersions == expiresOld && found.expiresObjects == expiresObjects)
    }

    private static func judged(_ rule: String) throws -> [String] {
        let text = "<LifecycleConfiguration><Rule>\(rule)</Rule></LifecycleConfiguration>"
        let found = try #require(S3Lifecycle(Array(text.utf8), prefix: "nas/"))
        let all = [
            ("old", found.expiresOldVersions), ("objects", found.expiresObjects), ("unknown", found.hasUnknownRule),
        ]
        return all.filter(\.1).map(\.0)
    }

    @Test(arguments: [
        (["GLACIER", "STANDARD_IA"], ["objects"]), (["STANDARD_IA", "GLACIER_IR"], []), (["ColdArchive"], ["objects"]),
        (["MY-TIER", "STANDARD_IA"], ["unknown"]),
    ])
    func everyTransitionOfARuleCounts(classes: [String], effects: [String]) throws {
        let moves = classes.map { "<Transition><Days>30</Days><StorageClass>\($0)</StorageClass></Transition>" }
        #expect(try Self.judged("<Status>Enabled</Status>" + moves.joined()) == effects)
    }

    @Test(arguments: [
        ("<Shred/>", ["unknown"]), ("<Filter><Tag></Tag><Prefix/></Filter>" + expiry, ["objects"]),
        ("<Filter><Prefix>nas/0</Prefix></Filter>" + old, []),
        ("<Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>" + old, []),
    ])
    func aRuleIsHarmlessOrHelpfulOnlyIfThatIsCertain(rule: String, effects: [String]) throws {
        #expect(try Self.judged("<Status>Enabled</Status>" + rule) == effects)
    }

    @Test(arguments: [
        ("<Delete/>", "<Age>30</Age>", ["objects"]), ("<Delete/>", "<Age>30</Age><IsLive>false</IsLive>", ["old"]),
        ("<Delete/>", "<DaysSinceNoncurrentTime>7</DaysSinceNoncurrentTime>", ["old"]),
        ("<Delete/>", "<NumberOfNewerVersions>2</NumberOfNewerVersions>", []),
        ("<Delete/>", "<Age>1</Age><MatchesPrefix><Prefix>logs/</Prefix></MatchesPrefix>", []),
        ("<Delete/>", "<MatchesPrefix><Prefix>na</Prefix><Prefix>logs/</Prefix></MatchesPrefix>", ["objects"]),
        ("<Delete/>", "<MatchesSuffix><Suffix>a</Suffix></MatchesSuffix>", ["unknown"]),
        ("<SetStorageClass>ARCHIVE</SetStorageClass>", "<Age>30</Age>", []), ("<Shred/>", "<Age>30</Age>", ["unknown"]),
    ])
    func googlesRulesAreJudgedToo(action: String, condition: String, effects: [String]) throws {
        #expect(try Self.judged("<Action>\(action)</Action><Condition>\(condition)</Condition>") == effects)
    }

    @Test func aListingOfVersionsLeavesOutDeleteMarkers() throws {
        let entry = "<Key>nas/key</Key><VersionId>7</VersionId><LastModified>2027-01-02T03:04:05.678Z</LastModified>"
        func page(_ head: String) -> S3Versions? {
            let entries = "<DeleteMarker>\(entry)</DeleteMarker><Version>\(entry)</Version>"
            return S3Versions(Array("<ListVersionsResult>\(head)\(entries)</ListVersionsResult>".utf8))
        }
        let last = try #require(page("<IsTruncated>false</IsTruncated>"))
        #expect(last.versions.map(\.modified) == ["2027-01-02T03:04:05"] && last.next == nil)
        #expect(page("<IsTruncated>true</IsTruncated><NextKeyMarker>k</NextKeyMarker>")?.next == ["key-marker": "k"])
        #expect(page("<IsTruncated>true</IsTruncated>") == nil)
    }

    @Test func eightUploadsOverOneMegabitAreNotTakenForStalled() throws {
        let settings = S3Settings(
            address: try #require(BucketAddress("s3://a")), endpoint: try #require(S3Endpoint("a")), region: "r")
        for size in [100_000, 1 << 20, 4 << 20] { #expect(settings.stallSeconds(sending: size) > 8 * size / 125_000) }
        #expect(settings.stallSeconds(sending: 0) == 20)
    }
}
