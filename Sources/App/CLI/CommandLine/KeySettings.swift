import QuloudConfiguration
import QuloudCore
import QuloudDaemon

/// Values from the command line for the keys of a `[[backup]]` or `[[notify]]`, by the key's name.
struct KeySettings: Sendable, Equatable {
    var words: [String: [String]] = [:]

    /// For the keys that have no option of their own.
    static let option = Option("option", letter: "o", value: "KEY=VALUE", isRepeatable: true)

    /// - Parameter options: the key that each option stands for.
    init(_ arguments: Arguments, options: [String: String], keys: [ConfigurationKey]) throws(UsageError) {
        for (option, key) in options where arguments.flag(option) {
            words[key] = try Self.texts(arguments.values(option))
        }
        for setting in try Self.texts(arguments.values(Self.option.name)) {
            let parts = setting.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 2 else {
                throw UsageError("--option: \"\(setting)\" is not of the form KEY=VALUE", hint: arguments.helpHint)
            }
            words[try Self.name(of: parts[0], among: keys), default: []].append(parts[1])
        }
    }

    static func name(of typed: String, among keys: [ConfigurationKey]) throws(UsageError) -> String {
        do throws(Failure) { return try ConfigurationKey.find(typed, among: keys).name } catch {
            throw UsageError(error.message, hint: error.hint ?? "")
        }
    }

    static func texts(_ values: [RawText]) throws(UsageError) -> [String] {
        if let raw = values.first(where: { $0.exactText == nil }) {
            throw UsageError("\(raw) is not valid UTF-8, which node.toml requires", hint: "name a folder above it")
        }
        return values.compactMap(\.exactText)
    }

    /// In the order of `keys`.
    func toml(
        for keys: [ConfigurationKey], _ session: Session
    ) throws(Failure) -> [(key: ConfigurationKey, toml: String)] {
        var values: [(key: ConfigurationKey, toml: String)] = []
        for key in keys {
            if let given = words[key.name] { values.append((key, try session.toml(given, for: key))) }
        }
        return values
    }
}
