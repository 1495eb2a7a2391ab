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
