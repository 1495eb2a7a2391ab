import QuloudCore
import QuloudServices

/// What is wrong with a value; the caller knows where it stood.
package struct ValueProblem: Error, Sendable, Equatable {
    /// Starts with the value, unless that might be a secret.
    package let message: String

    init(_ message: String) { self.message = message }
}

extension ConfigurationKey {
    /// Reads a value that stood in a file.
    func value(of toml: TOMLValue) throws(ValueProblem) -> ConfigurationValue {
        switch (kind, toml) {
        case (.flag, .boolean(let flag)): return .flag(flag)
        case (.flag, .string(let text)), (.number, .string(let text)): return try value(of: text)
        case (.flag, _): throw ValueProblem("\(toml.text) is not true or false")
        case (.number, .integer(let number)), (.bytes, .integer(let number)): return try checked(number)
        case (.number, _): throw ValueProblem("\(toml.text) is not a whole number")
        case (.list, .array), (.paths, .array), (.broker, .array), (.rates, .array): return try checked(list(toml))
        case (.rates, .string(let text)): return try checked(text.isEmpty ? [] : [text])
        case (.rates, _): throw ValueProblem("\(toml.text) is not a rate; use a value such as \(RateRule.example)")
        case (.paths, .string(let text)), (.list, .string(let text)): return try checked([text])
        case (.text, .array) where path == "notify.mail": return try value(of: list(toml).joined(separator: ", "))
        case (.paths, _): throw ValueProblem("\(toml.text) is neither a path nor a list of paths")
        case (.list, _): throw ValueProblem("\(toml.text) is not a list; use a value such as [\"*.tmp\", \"*.iso\"]")
        case (_, .string(let text)): return try value(of: text)
        case (.bytes, _): throw notSize(toml.text)
        case (.duration, _): throw notDuration(toml.text)
        case (.broker, _): throw ValueProblem("\(toml.text) is neither a string nor a list of strings")
        case (.text, _), (.path, _), (.choice, _): throw ValueProblem("\(toml.text) is not a string")
        }
    }

    /// Reads a value that stood in an environment variable or behind a flag. Lists are separated by commas.
    package func value(of text: String) throws(ValueProblem) -> ConfigurationValue {
        switch kind {
        case .text(let check):
            if ["holder.store", "holder.s3_endpoint"].contains(path), text.contains(where: "@?".contains) {
                throw ValueProblem("the URL must not contain an access key or a query; use s3_credentials_file")
            }
            if let complaint = check(text) { throw ValueProblem("\(quoted(text)) \(complaint)") }
            return .text(text)
        case .path: return .text(try checkedPath(text))
        case .flag:
            guard let flag = Self.flags[text.stripped.lowercased()] else {
                throw ValueProblem("\(quoted(text)) is not true or false")
            }
            return .flag(flag)
        case .number:
            guard let number = Int(text.stripped) else { throw ValueProblem("\(quoted(text)) is not a whole number") }
            return try checked(number)
        case .bytes:
            let isRate = name.hasSuffix("_rate") && (try? ByteSize.read(text)) == nil
            guard isRate else { return try checked(Self.reading(text, ByteSize.read)) }
            return try checked(Int(Self.reading(text, RateText.init).bytesPerSecond))
        case .duration(let range):
            let duration = try Self.reading(text, DurationText.read)
            guard range.contains(duration) else {
                let bounds = (DurationText.text(range.lowerBound), DurationText.text(range.upperBound))
                throw ValueProblem("\(quoted(text)) is out of range; use \(bounds.0) to \(bounds.1)")
            }
            return .duration(duration)
        case .choice(let names):
            guard let name = names.first(where: { $0 == text.stripped.lowercased() }) else {
                throw ValueProblem("\(quoted(text)) is not one of \(names.map(quoted).joined(separator: ", "))")
            }
            return .text(name)
        case .rates:
            // A comma after a digit is a decimal comma.
            var rates = text.isEmpty ? [] : [""]
            for character in text {
                let isSeparator = character == "," && rates[rates.count - 1].last?.isNumber != true
                if isSeparator { rates.append("") } else { rates[rates.count - 1].append(character) }
            }
            return try checked(rates)
        case .broker: return try checked(text.split(separator: ",").map(\.stripped))
        case .list, .paths:
            return try checked(
                text.isEmpty ? [] : text.split(separator: ",", omittingEmptySubsequences: false).map(String.init))
        }
    }

    private static let flags = [
        "true": true, "yes": true, "on": true, "1": true, "false": false, "no": false, "off": false, "0": false,
    ]

    private static func reading<Value>(
        _ text: String, _ read: (String) throws(InputProblem) -> Value
    ) throws(ValueProblem) -> Value {
        do { return try read(text) } catch { throw ValueProblem("\(quoted(text)) \(error.complaint)") }
    }

    /// Warnings about a valid value that may not mean what its author meant.
    func doubts(about toml: TOMLValue) -> [String] {
        switch (kind, toml) {
        case (_, .array(let elements)): return elements.flatMap(doubts)
        case (.bytes, .integer(let number)): return doubts(about: .string(String(number)))
        case (.bytes, .string(let text)): return [ByteSize.doubt(about: text)].compactMap(\.self)
        case (.rates, .string(let text)): return RateRule.doubt(about: text).map { ["\(quoted(text)) \($0)"] } ?? []
        case (.duration, .string(let text)):
            guard mayLastMonths else { return [] }
            return DurationText.ambiguity(of: text).map { ["read as minutes, but " + $0] } ?? []
        case (.text, .string(let text)) where name == "keep.within":
            return DurationText.ambiguity(of: text).map { ["nothing is forgotten, because " + $0] } ?? []
        case (.text, .string(let text)) where ["node.label", "node.region"].contains(path):
            // No error: earlier versions counted characters.
            guard text.utf8.count > Limits.labelSizeMax else { return [] }
            return ["is longer than \(Limits.labelSizeMax) bytes, so only \(quoted(text.asLabel)) counts; shorten it"]
        case (.text, .string(let text)) where path == "broker.public_host":
            // No error: earlier versions start with any value, and an upgrade must not stop a broker host.
            return ConfigurationCheck.publicHost(text).map { ["ignored, because \(quoted(text)) \($0)"] } ?? []
        default: return []
        }
    }

    /// Whether "6m" could mean months for this key.
    private var mayLastMonths: Bool {
        guard case .duration(let usual) = defaultValue else { return false }
        return usual >= .seconds(3 * 86_400)
    }

    /// A duration as this key reads it back without a doubt.
    func spelling(of duration: Duration) -> String {
        mayLastMonths ? DurationText.unambiguousText(duration) : DurationText.text(duration)
    }

    private func checkedPath(_ text: String) throws(ValueProblem) -> String {
        if text.contains("\0") { throw ValueProblem("\(quoted(text)) contains a NUL character") }
        if text.hasPrefix("~"), text != "~", !text.hasPrefix("~/") {
            throw ValueProblem("\(quoted(text)) starts with \"~\", but only \"~/\" expands to the home folder")
        }
        return text
    }

    private func checked(_ number: Int) throws(ValueProblem) -> ConfigurationValue {
        switch kind {
        case .number(let range) where !range.contains(number):
            throw ValueProblem("\(number) is out of range; use \(range.lowerBound) to \(range.upperBound)")
        case .bytes(let range) where !range.contains(number):
            let bounds = (ByteSize.text(range.lowerBound), ByteSize.text(range.upperBound))
            throw ValueProblem("\(ByteSize.text(number)) is out of range; use \(bounds.0) to \(bounds.1)")
        default:
            return .number(number)
        }
    }

    private func checked(_ list: [String]) throws(ValueProblem) -> ConfigurationValue {
        if case .list(let check) = kind {
            for element in list {
                if let complaint = check(element) { throw ValueProblem("\(quoted(element)) \(complaint)") }
            }
            return .list(list)
        }
        if case .rates = kind {
            for rate in list { _ = try Self.reading(rate) { text throws(InputProblem) in try RateRule([text]) } }
            return .list(list)
        }
        if case .paths = kind { return .list(try list.map(checkedPath)) }
        guard list != ["embedded"] else { return .list(list) }
        if list.isEmpty { throw ValueProblem("must not be empty; use \"embedded\" or a URL") }
        if list.contains("embedded") { throw ValueProblem("\"embedded\" cannot be combined with URLs") }
        for url in list {
            // The part before the @ may hold a password, so the address is not repeated.
            if url.contains("@") {
                throw ValueProblem("the URL must not contain a user name or password; use user and password_file")
            }
            if let complaint = ConfigurationCheck.brokerURL(url) { throw ValueProblem("\(quoted(url)) \(complaint)") }
        }
        return .list(list)
    }

    private func list(_ toml: TOMLValue) throws(ValueProblem) -> [String] {
        guard case .array(let elements) = toml else { return [] }
        var list: [String] = []
        for element in elements {
            guard case .string(let text) = element else {
                throw ValueProblem("\(element.text) in the list is not a string")
            }
            list.append(text)
        }
        return list
    }

    private func notSize(_ text: String) -> ValueProblem {
        ValueProblem("\(text) is not a size; use a value such as \"20 GiB\"")
    }

    private func notDuration(_ text: String) -> ValueProblem {
        ValueProblem("\(text) is not a duration; use a value such as \"30d\"")
    }
}

extension TOMLValue {
    /// The value as a message names it.
    var text: String {
        switch self {
        case .string(let text): quoted(text)
        case .integer(let number): String(number)
        case .number(let number): String(number)
        case .boolean(let flag): String(flag)
        case .time: "a date or time"
        case .array: "a list"
        case .table: "a table"
        }
    }
}

/// `text` in double quotes, for a message. A URL's password is left out, and long texts are cut.
func quoted(_ text: String) -> String {
    var text = text
    if let login = text.firstRange(of: "://")?.upperBound, let colon = text[login...].firstIndex(of: ":"),
        let end = text[colon...].lastIndex(of: "@")
    {
        text.replaceSubrange(colon..<end, with: ":…")
    }
    let shown = text.count > 80 ? text.prefix(80) + "…" : Substring(text)
    return TOMLText.quote(String(shown))
}
