import QuloudCore
import QuloudServices

extension RecoveryGap {
    /// A running node saves within seconds, and at the latest with its hourly catalog head.
    private static let patienceMilliseconds: Int64 = 90 * 60_000

    func finding(_ time: TimeText) -> Finding {
        let name = SafeText.line(name ?? "")
        let isOverdue = since.map { !time.isWithin(.milliseconds(Self.patienceMilliseconds), $0) } ?? false
        let saving = "\(Wording.connectAll); the running node or the next backup then uploads it"
        if let newer { return newer.finding(time, remainder: remainder) }
        if let remainder { return remainder.finding(of: name) }
        return switch kind {
        case .settings:
            Finding(
                isOverdue ? .attention : .note, .settingsUnsaved,
                "no destination has the current configuration yet, so a recovery would not restore it", hint: saving)
        case .removal:
            Finding(
                isOverdue ? .attention : .note, .settingsUnsaved, of: name,
                "no holder has a record of the removal of \(name) yet, so a recovery would readmit that node",
                hint: saving)
        case .brokerKey:
            Finding(
                .attention, .settingsUnsaved, of: "broker key",
                "the current recovery phrase alone could not reconnect you to your holders: "
                    + "no member stores the broker's key for it yet",
                hint: "keep this node's original recovery phrase, for `quloud recover --old-words-file`, "
                    + "until a member with a current version of Quloud has been online")
        case .withheld:
            Finding(
                .attention, .settingsWithheld, of: name,
                "the configuration lacks the last known version of \(name)",
                hint: "copy it from \(SafeText.line(file ?? "recovered-settings.toml")) into the configuration "
                    + "and run `quloud reload`; to keep your own settings, delete that file. "
                    + "Until then, changes to the configuration are not saved for a recovery")
        case .unread:
            Finding(
                .attention, .settingsWithheld,
                "the last saved settings may be in a part of the custody log that no holder has returned, "
                    + "so no retention policy is applied, and the configuration is not saved for a recovery",
                hint: "\(Wording.connectAll), and run `quloud repair`. If those holders are gone for good, "
                    + "check your sets and their policies, then delete \(SafeText.line(file ?? "recovered-settings.toml"))"
            )
        case .unknown:
            Finding(
                .attention, .settingsUnsaved, "cannot check what a recovery would restore: \(name)",
                hint: "run `quloud doctor`")
        case .awaitingRestore:
            Finding(
                .attention, .paused, of: name,
                "scheduled backups of \(name) have been on hold since the recovery, "
                    + "so that empty folders do not become its latest snapshot",
                hint: "run `quloud restore \(Wording.argument(name))@latest --to /`, "
                    + "or `quloud backup \(Wording.argument(name))` if its files are already in place")
        }
    }
}
