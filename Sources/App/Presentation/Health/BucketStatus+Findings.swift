import QuloudHolder
import QuloudServices

extension BucketStatus {
    package static let troubleHint =
        "the node keeps retrying, and reports no chunk as missing meanwhile; see docs/guide/object-storage.md"

    func finding(storedBytes: Int64) -> Finding? {
        guard let limitBytes, isScrubCapped else { return nil }
        let limit = "the monthly limit of \(HumanText.bytes(Int(limitBytes))) for reads from \(address)"
        let needed = HumanText.bytes(Int(MonthlyReads.neededForAudits(ofStored: storedBytes)))
        let hint = "raise [holder] s3_read_limit; audits alone need about \(needed) a month"
        guard areAuditsCapped else {
            return Finding(.note, .bucketCapped, "the scrub is paused, to leave \(limit) to audits", hint: hint)
        }
        return Finding(
            .attention, .bucketCapped,
            "\(limit) is used up; restores still work, but owners stop counting copies that they cannot audit for days",
            hint: hint)
    }
}
