import FoundationEssentials
import QuloudCore

/// The access keys in a file: `name = value` lines as the AWS tools, rclone, s3cmd and shells have them, or the CSV or
/// JSON that a provider's console hands out.
enum CredentialsFile {
    typealias Problem = S3Credentials.Problem
    typealias Key = [Field: String]

    enum Field: String {
        case keyID = "aws_access_key_id"
        case secret = "aws_secret_access_key"
        case token = "aws_session_token"

        /// "Access key ID", "accessKey" and "AWS_ACCESS_KEY_ID" are the same.
        init?(name: some StringProtocol) {
            switch name.lowercased().filter(\.isLetter).trimmingPrefix("aws") {
            case "accesskeyid", "accesskey": self = .keyID
            case "secretaccesskey", "secretkey": self = .secret
            case "sessiontoken": self = .token
            default: return nil
            }
        }
    }

    /// The fields of the one key that is meant.
    static func key(in file: [UInt8]) throws(Problem) -> Key {
        let lines = TextFile.text(file).split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        // JSON that was pasted may have a fence or a comment around it.
        let json = lines.filter { line in !["```", "//", "#"].contains { line.hasPrefix($0) } }.joined(separator: "\n")
        let start = json.lazy.filter { !$0.isWhitespace }.prefix(2)
        if start.first == "{" || start.elementsEqual("[{") { return try only(of: keys(inJSON: json)) }
        if let keys = try keys(inTable: lines) { return try only(of: keys) }
        let profiles = try profiles(in: lines)
        guard profiles.count <= 1 || profiles["default"] != nil else {
            throw Problem(description: "it has several profiles, and none is [default]; keep only the one to use")
        }
        return profiles["default"] ?? profiles.first?.value ?? [:]
    }

    private static func only(of keys: [Key]) throws(Problem) -> Key {
        guard Set(keys).count <= 1 else {
            throw Problem(description: "it has several access keys; keep only the one to use")
        }
        guard let key = keys.first else { throw Problem(description: "it has no access key with its secret") }
        return key
    }

    // MARK: JSON

    private static func keys(inJSON text: String) throws(Problem) -> [Key] {
        guard let tree = try? JSONDecoder().decode(JSONTree.self, from: Data(text.utf8)) else {
            throw Problem(description: "it is not valid JSON; download it again")
        }
        var keys: [Key] = []
        for object in tree.objects {
            var key = Key()
            for (name, text) in object {
                guard let field = Field(name: name) else { continue }
                try set(field, to: text[...], in: &key, at: "")
            }
            if key[.keyID] != nil, key[.secret] != nil { keys.append(key) }
        }
        return keys
    }

    // MARK: CSV

    /// Nil if no line is a header with both columns.
    private static func keys(inTable lines: [Substring]) throws(Problem) -> [Key]? {
        for (index, line) in lines.enumerated() where !isComment(line) {
            for separator: Character in [",", ";", "\t", "|"] {
                let columns = cells(of: line, separator).map { Field(name: $0) }
                guard columns.contains(.keyID), columns.contains(.secret) else { continue }
                var keys: [Key] = []
                for (number, row) in zip(1..., lines).dropFirst(index + 1) where row != line && !isComment(row) {
                    let texts = zip(columns, cells(of: row, separator)).compactMap { field, text in
                        field.flatMap { text.allSatisfy(\.isWhitespace) ? nil : (field: $0, text: text) }
                    }
                    // A note below the table fills one cell.
                    guard texts.count >= 2 else { continue }
                    var key = Key()
                    for (field, text) in texts { try set(field, to: text[...], in: &key, at: "line \(number): ") }
                    keys.append(key)
                }
                return keys
            }
        }
        return nil
    }

    private static func cells(of line: Substring, _ separator: Character) -> [String] {
        var (cells, cell) = ([String](), "")
        var (isQuoted, previous) = (false, separator)
        for character in line {
            if character == "\"" {
                if previous == "\"", !isQuoted { cell.append(character) }
                isQuoted.toggle()
            } else if character == separator, !isQuoted {
                cells.append(cell)
                cell = ""
            } else {
                cell.append(character)
            }
            previous = character
        }
        return cells + [cell]
    }

    // MARK: Lines

    private static func profiles(in lines: [Substring]) throws(Problem) -> [String: Key] {
        var profiles: [String: Key] = [:]
        var profile = "default"
        for (number, text) in zip(1..., lines) {
            let line = text.drop(while: \.isWhitespace)
            if line.first == "[" { profile = line.dropFirst().prefix { $0 != "]" }.filter { $0 != " " }.lowercased() }
            guard !isComment(line), let mark = line.firstIndex(where: { $0 == "=" || $0 == ":" }) else { continue }
            let lastWord = line[..<mark].split(whereSeparator: \.isWhitespace).last ?? ""
            guard let field = Field(name: line[..<mark]) ?? Field(name: lastWord) else { continue }
            var key = profiles[profile] ?? [:]
            try set(field, to: line[mark...].dropFirst(), in: &key, at: "line \(number): ")
            if !key.isEmpty { profiles[profile] = key }
        }
        return profiles
    }

    private static func set(_ field: Field, to text: Substring, in key: inout Key, at place: String) throws(Problem) {
        guard let value = value(text) else {
            throw Problem(
                description: "\(place)\(field.rawValue) contains a space, a stray quotation mark or a "
                    + "character that is not ASCII; copy it again")
        }
        guard !value.isEmpty else { return }
        if let earlier = key.updateValue(value, forKey: field), earlier != value {
            throw Problem(description: "\(place)\(field.rawValue) is set twice; remove one")
        }
    }

    private static func isComment(_ text: Substring) -> Bool { text.first == "#" || text.first == ";" }

    private static func value(_ text: Substring) -> String? {
        let words = text.split(whereSeparator: \.isWhitespace)
        guard var word = words.first else { return "" }
        guard words.count == 1 || isComment(words[1]) else { return nil }
        if word.first == "\"" || word.first == "'" {
            guard word.count >= 2, word.last == word.first else { return nil }
            word = word.dropFirst().dropLast()
        }
        return word.utf8.allSatisfy { (0x21...0x7e).contains($0) } ? String(word) : nil
    }
}

/// A JSON value, reduced to the strings in each of its objects.
private struct JSONTree: Decodable {
    var text: String?
    var objects: [[String: String]] = []

    init(from decoder: any Decoder) throws {
        guard decoder.codingPath.count < 6 else { return }
        let value = try decoder.singleValueContainer()
        if let members = try? value.decode([String: JSONTree].self) {
            objects = [members.compactMapValues(\.text)] + members.values.flatMap(\.objects)
        } else if let elements = try? value.decode([JSONTree].self) {
            objects = elements.flatMap(\.objects)
        } else {
            text = try? value.decode(String.self)
        }
    }
}
