import QuloudConfiguration
import QuloudCore
import QuloudServices

/// A TOML file that a user wrote for a room, and the mistakes found in it so far.
struct WrittenFile {
    struct Entry {
        /// The keys that lead to it, without quotation marks.
        let path: [String]
        let value: TOMLValue
        let line: Int
    }

    let entries: [Entry]
    private let name: String
    private let lines: [Substring]
    private(set) var mistakes: [(line: Int?, path: [String], text: String)] = []

    init(_ bytes: [UInt8], named name: String) throws(Failure) {
        do {
            entries = try TOMLDocument.entries(of: bytes).map {
                Entry(path: Self.parts(of: $0.path), value: $0.value, line: $0.line)
            }
        } catch {
            let cause = error.cause(in: bytes) ?? error.message + error.advice
            throw Failure(.usage, "\(name):\(error.line): not valid TOML: \(cause)", hint: "correct that line")
        }
        self.name = name
        lines = TextFile.text(bytes).split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
    }

    /// Notes a mistake at the line of a key, or of the nearest table around it. A key has one mistake at most.
    mutating func complain(_ path: [String], _ complaint: String) {
        guard !mistakes.contains(where: { path.starts(with: $0.path) }) else { return }
        let line = entries.filter { path.starts(with: $0.path) }.max { $0.path.count < $1.path.count }?.line
        mistakes.append((line, path, "\(path.joined(separator: ".")) \(complaint)"))
    }

    mutating func complain(ofUnknown entry: Entry, among known: [String], called kind: String = "key") {
        let nearest = Suggestion.nearest(to: entry.path.last ?? "", among: known)
        let advice = nearest.map { "did you mean \($0)?" } ?? "use one of: \(known.joined(separator: ", "))"
        complain(entry.path, "is not a known \(kind); \(advice)")
    }

    func finish(hint: String) throws(Failure) {
        guard !mistakes.isEmpty else { return }
        let sorted = mistakes.sorted { $0.line ?? .max < $1.line ?? .max }
        throw Failure(.usage, sorted.map { "\(name)\($0.line.map { ":\($0)" } ?? ""): \($0.text)" }, hint: hint)
    }

    /// A whole number and a date count as they are written.
    mutating func text(_ entry: Entry) -> String? {
        if case .time = entry.value, lines.indices.contains(entry.line - 1) {
            return String(lines[entry.line - 1].drop { $0 != "=" }.dropFirst().prefix { $0 != "#" }).stripped
        }
        let text = Self.text(entry.value)
        if text == nil { complain(entry.path, "must be a text in quotation marks") }
        return text
    }

    /// One text is a list of one.
    mutating func texts(_ entry: Entry) -> [String]? {
        let values = if case .array(let values) = entry.value { values } else { [entry.value] }
        let texts = values.compactMap(Self.text)
        guard texts.count == values.count else {
            complain(entry.path, "must be a list of texts, such as [\"yes\", \"no\"]")
            return nil
        }
        return texts
    }

    mutating func flag(_ entry: Entry) -> Bool {
        if case .boolean(let flag) = entry.value { return flag }
        complain(entry.path, "must be true or false, without quotation marks")
        return false
    }

    private static func text(_ value: TOMLValue) -> String? {
        switch value {
        case .string(let text): text.stripped
        case .integer(let number): String(number)
        default: nil
        }
    }

    private static func parts(of path: String) -> [String] {
        var (parts, isQuoted) = ([""], false)
        for character in path {
            switch character {
            case "\"": isQuoted.toggle()
            case "." where !isQuoted: parts.append("")
            default: parts[parts.count - 1].append(character)
            }
        }
        return parts
    }
}
