import QuloudCore
import QuloudServices

extension ConfigurationKey {
    /// The key that `typed` names among `keys`: "owner.replicas", or "replicas" if only one section has it.
    package static func find(_ typed: String, among keys: [ConfigurationKey]) throws(Failure) -> ConfigurationKey {
        let name = typed.stripped.lowercased().replacing("-", with: "_")
        var found = keys.filter { $0.spellings.contains { $0.path == name || $0.name == name } }
        // Scripts rely on "capacity" and the like to mean the holder's.
        if found.count > 1 { found.removeAll { $0.section == "strangers" } }
        if found.count == 1 { return found[0] }
        guard found.isEmpty else {
            throw Failure(
                .usage, "several sections have a key \(name)",
                hint: "write one of: \(found.map(\.shown.path).joined(separator: ", "))")
        }
        let nearest = Suggestion.nearest(
            to: name, among: keys.flatMap(\.spellings).map(name.contains(".") ? \.path : \.name))
        let command = ["backup": "sets", "notify": "notify", "store": "stores"][String(name.prefix { $0 != "." })]
        throw Failure(
            .usage, "unknown key \(typed)",
            hint: nearest.map { "did you mean \($0)?" } ?? command.map { "see `quloud help \($0)`" }
                ?? "run `quloud config example` to see all keys")
    }

    /// Words of a command line as this key's value in TOML: one element each for a list, and otherwise joined.
    /// Sizes and durations keep their spelling.
    /// - Parameter absolute: makes a path absolute, since the file's folder is not the working directory.
    package func toml(from words: [String], absolute: (String) -> String) throws(Failure) -> String {
        let joined = words.joined(separator: " ")
        let given: TOMLValue
        switch kind {
        case .path: given = .string(joined.isEmpty ? "" : absolute(joined))
        case .paths: given = .array(words.map { .string(absolute($0)) })
        case .list, .broker: given = .array(words.filter { !$0.isEmpty }.map(TOMLValue.string))
        // "20 Mbit/s" may come without quotes.
        case .rates where (try? RateRule([joined])) == nil:
            given = .array(words.filter { !$0.isEmpty }.map(TOMLValue.string))
        default: given = .string(joined)
        }
        do {
            let value = try value(of: given)
            switch kind {
            case .bytes, .duration: return TOMLText.quote(joined.stripped)
            default: return text(value)
            }
        } catch {
            throw Failure(
                .usage, "\(shown.title): \(error.message)",
                hint: "nothing was changed; `quloud config example` explains the key")
        }
    }
}
