import QuloudCore
import QuloudHolder
import QuloudServices

extension BucketStatus {
    package static let troubleHint =
        "the node keeps retrying, and reports no chunk as missing meanwhile; see docs/larger-networks.md"

    /// What runs up a bill without anybody noticing.
    func costFinding(storedBytes: Int64) -> Finding? {
        if limitBytes == nil, storedBytes >= 10 << 30 {
            return Finding(
                .note, .bucketCostly, "audits and scrubs download all of \(address) up to three times a month",
                hint: "`stores convert` on the owner's node lowers that to 5 %; see docs/disks-and-buckets.md")
        }
        guard isVersioned == true else { return nil }
        return Finding(
            .note, .bucketCostly, "\(address) keeps old versions, so deleted data is still billed",
            hint: "unless it has one, \(BucketTraits.versionsHint)")
    }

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
            "\(limit) is used up; restores still work, but owners stop counting replicas they cannot audit for days",
            hint: hint)
    }
}
