import QuloudCore
import QuloudDaemon
import QuloudServices

/// restic's `--keep-*` options, which `forget` and `sets` share.
enum RetentionOptions {
    private static let counts = ["last", "hourly", "daily", "weekly", "monthly", "yearly"]

    static let options =
        counts.map { Option("keep-\($0)", value: "N") } + [
            Option("keep-within", value: "DURATION"), Option("keep-tag", value: "WORD", isRepeatable: true),
        ]

    static let help = """
          --keep-last N       keep the newest N snapshots
          --keep-hourly N     keep the newest snapshot of each of the last N hours that have one
          --keep-daily N      the same for days
          --keep-weekly N     the same for weeks
          --keep-monthly N    the same for months
          --keep-yearly N     the same for years
          --keep-within DURATION
                              keep all snapshots made within this time of the newest, such as 14d or 6mo
          --keep-tag WORD     keep all snapshots with this tag; may be repeated
        """

    /// The options that were given, by the key of a backup set that each stands for.
    static func settings(_ arguments: Arguments) throws(UsageError) -> [String: [String]] {
        _ = try rule(arguments)
        var settings: [String: [String]] = [:]
        for option in options where arguments.flag(option.name) {
            let key = option.name == "keep-tag" ? "keep.tags" : option.name.replacing("-", with: ".")
            settings[key] = arguments.values(option.name).map(\.text)
        }
        return settings
    }

    /// nil if none of them was given.
    static func rule(_ arguments: Arguments) throws(UsageError) -> KeepRule? {
        guard options.contains(where: { arguments.flag($0.name) }) else { return nil }
        func count(_ name: String) throws(UsageError) -> Int {
            try arguments.number("keep-\(name)", in: 0...100_000) ?? 0
        }
        var rule = KeepRule()
        (rule.last, rule.hourly, rule.daily) = (try count("last"), try count("hourly"), try count("daily"))
        (rule.weekly, rule.monthly, rule.yearly) = (try count("weekly"), try count("monthly"), try count("yearly"))
        try arguments.requireUnambiguous("keep-within")
        rule.within = try arguments.duration("keep-within", in: .zero ... .days(36_600)) ?? .zero
        rule.tags = arguments.values("keep-tag").map(\.text)
        return rule
    }
}
