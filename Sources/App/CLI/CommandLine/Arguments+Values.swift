import QuloudCore
import QuloudPresentation
import QuloudServices

/// Sizes, durations and times on the command line, read as they are in the configuration.
extension Arguments {
    /// - Parameter name: the option or argument, for the message.
    func read<Value>(
        _ text: String, as name: String, _ parse: (String) throws(InputProblem) -> Value
    ) throws(UsageError) -> Value {
        do { return try parse(text) } catch {
            throw UsageError("\(name): \"\(text)\" \(error.complaint)", hint: helpHint)
        }
    }

    func duration(_ text: String, as name: String, in range: ClosedRange<Duration>) throws(UsageError) -> Duration {
        try read(text, as: name) { text throws(InputProblem) in
            let duration = try DurationText.read(text)
            guard range.contains(duration) else {
                let bounds = [range.lowerBound, range.upperBound].map(DurationText.text)
                throw InputProblem("is out of range; use \(bounds[0]) to \(bounds[1])")
            }
            return duration
        }
    }

    func duration(_ option: String, in range: ClosedRange<Duration>) throws(UsageError) -> Duration? {
        guard let text = value(option) else { return nil }
        return try duration(text, as: "--\(option)", in: range)
    }

    /// For a duration that decides when data is deleted: refuses "6m", which restic and Borg read as months.
    func requireUnambiguous(_ option: String) throws(UsageError) {
        guard let ambiguity = value(option).flatMap({ DurationText.ambiguity(of: $0.replacing(" ago", with: "")) })
        else { return }
        throw UsageError("--\(option): \(ambiguity)", hint: helpHint)
    }

    /// By the clock of the user, because the daemon may run in another time zone.
    func moment(_ option: String, _ direction: WallTime.Direction = .past) throws(UsageError) -> Range<Timestamp>? {
        guard let text = value(option) else { return nil }
        let now = Timestamp(milliseconds: TimeText.current.now)
        return try read(text, as: "--\(option)") { text throws(InputProblem) in
            try WallTime.span(text, now: now, direction)
        }
    }

    /// Takes the remaining arguments as one value, so that `200 GB` needs no quotes.
    mutating func phrase(_ name: String) throws(UsageError) -> String {
        try ([next(name)] + words(name)).joined(separator: " ")
    }

    /// Takes the remaining arguments.
    mutating func words(_ name: String) throws(UsageError) -> [String] {
        var words: [String] = []
        while let word = try nextIfAny(name) { words.append(word) }
        return words
    }

    /// Refuses each option that is given to an action which is not among its homes.
    func require(_ homes: [String: [String]], for action: String, separator: String = " and ") throws(UsageError) {
        for (option, homes) in homes.sorted(by: { $0.key < $1.key }) where flag(option) && !homes.contains(action) {
            let commands = homes.map { "`quloud \(command) \($0)`" }.joined(separator: separator)
            throw UsageError("--\(option) applies only to \(commands)", hint: helpHint)
        }
    }

    /// The names of an option that takes several: repeated, with commas, or as the remaining arguments.
    mutating func names(_ option: String) throws(UsageError) -> [String] {
        guard flag(option) else { return [] }
        return (values(option).map(\.text) + (try words("NAME"))).flatMap { $0.split(separator: ",").map(String.init) }
    }

    /// Refuses options that belong to another action of the command.
    func refuse(_ options: [String], with action: String) throws(UsageError) {
        guard let option = options.first(where: flag) else { return }
        throw UsageError("--\(option) does not apply to `quloud \(command) \(action)`", hint: helpHint)
    }

    func refuseBoth(_ first: String, _ second: String) throws(UsageError) {
        guard flag(first), flag(second) else { return }
        throw UsageError("--\(first) and --\(second) cannot be combined", hint: "use only one of them")
    }

    func unknown(action: String) -> UsageError {
        UsageError("\(command): unknown action \"\(action)\"", hint: helpHint)
    }
}

extension Duration {
    static func days(_ count: Int) -> Duration { .seconds(count * 86_400) }
}
