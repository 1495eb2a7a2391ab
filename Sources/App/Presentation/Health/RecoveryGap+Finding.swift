import QuloudServices

extension RecoveryGap {
    /// A running node saves within seconds, and at the latest with its hourly catalog head.
    private static let patienceMilliseconds: Int64 = 90 * 60_000

    func finding(_ time: TimeText) -> Finding {
        let name = SafeText.line(name ?? "")
        let isOverdue = since.map { time.now - $0 > Self.patienceMilliseconds } ?? false
        let saving = "the running node saves it as soon as a holder is online; so does the next backup"
        return switch kind {
        case .settings:
            Finding(
                isOverdue ? .attention : .note, .settingsUnsaved,
                "the current configuration is not on any holder yet: a recovery would not bring it back", hint: saving)
        case .removal:
            Finding(
                isOverdue ? .attention : .note, .settingsUnsaved, of: name,
                "the removal of \(name) is not on any holder yet: a recovery would let it back in", hint: saving)
        case .brokerKey:
            Finding(
                .attention, .settingsUnsaved, of: "broker key",
                "no member keeps the broker's key for the current recovery words: these words alone would not find your friends",
                hint:
                    "keep the words that this node was first set up with, for \"quloud recover --old-words-file\", until a "
                    + "member with a current version of quloud has been online")
        case .unknown:
            Finding(
                .attention, .settingsUnsaved, "cannot check what a recovery would bring back: \(name)",
                hint: "run quloud doctor")
        case .awaitingRestore:
            Finding(
                .attention, .paused, of: name,
                "scheduled backups of \(name) are on hold since the recovery, so that empty folders do not become its latest snapshot",
                hint:
                    "run \"quloud restore \(name)@latest --to /\", or \"quloud backup \(name)\" if its files are in place"
            )
        }
    }
}
