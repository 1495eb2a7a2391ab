import QuloudCore

extension BucketTraits {
    package static let expiring = "a lifecycle rule deletes or archives its objects, which would destroy the backups"
    package static let expiringHint = "remove that rule, or limit it to another prefix"
    static let versionsHint = "add a lifecycle rule that expires noncurrent versions, for example after 30 days"

    /// Nil if deleting frees space, or that is unknown.
    var versionAdvice: String? {
        guard isVersioned, expiresOldVersions != true else { return nil }
        let rule = expiresOldVersions == nil ? "unless it has one, " : ""
        return "the bucket keeps old versions, so pruned data is still billed; \(rule)\(Self.versionsHint)"
    }

    /// What costs money, and what the node could not find out.
    package var warnings: [String] { unknown.compactMap(doubt) + (versionAdvice.map { [$0] } ?? []) }

    private func doubt(_ subject: Unknown) -> String? {
        switch subject {
        case .lifecycle:
            "the node cannot read the bucket's lifecycle rules; allow the key s3:GetLifecycleConfiguration, "
                + "or check yourself that no rule deletes or archives current objects"
        case .ruleEffect:
            "the node cannot tell what one of the bucket's lifecycle rules does; "
                + "check that it neither deletes nor archives current objects"
        case .oldVersions where isVersioned: nil
        case .oldVersions:
            "the node cannot tell whether the bucket keeps old versions, which are billed; "
                + "allow the key s3:GetObjectVersion, or \(Self.versionsHint)"
        case .retention:
            "the node cannot read the locks of objects, so extending them may fail; allow the key s3:GetObjectRetention"
        case .versionList:
            "the node cannot list old versions, as a recovery after a break-in has to; "
                + "allow the key s3:ListBucketVersions"
        }
    }

    /// Why Object Lock is not proven, and what to do.
    package var lockObstacle: (text: String, hint: String) {
        guard unknown.contains(.oldVersions) else {
            return ("does not enforce Object Lock", "use a bucket with Object Lock enabled")
        }
        return (
            "does not let the key read old versions, so its Object Lock cannot be checked",
            "allow the key s3:GetObjectVersion"
        )
    }
}
