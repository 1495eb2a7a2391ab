import QuloudCore

/// An access key. Printing or dumping one shows nothing of it.
package struct S3Credentials: Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    let keyID: String
    let secret: String
    let sessionToken: String?

    /// What is wrong with a credentials file. It never quotes the file.
    package struct Problem: Error, Equatable, CustomStringConvertible {
        package let description: String
    }

    private enum Field: String {
        case keyID = "aws_access_key_id"
        case secret = "aws_secret_access_key"
        case token = "aws_session_token"

        init?(name: Substring) {
            switch name.split(whereSeparator: \.isWhitespace).last?.lowercased() {
            case "aws_access_key_id", "access_key_id", "access_key": self = .keyID
            case "aws_secret_access_key", "secret_access_key", "secret_key": self = .secret
            case "aws_session_token", "session_token": self = .token
            default: return nil
            }
        }
    }

    /// Reads `name = value` lines, as the AWS tools, rclone, s3cmd and shell environment files have them.
    package init(file: [UInt8]) throws(Problem) {
        let profiles = try Self.profiles(in: file)
        guard profiles.count <= 1 || profiles["default"] != nil else {
            throw Problem(description: "it has several profiles, and none is [default]; keep only the one to use")
        }
        let fields = profiles["default"] ?? profiles.first?.value ?? [:]
        guard let keyID = fields[.keyID], let secret = fields[.secret] else {
            let missing: Field = fields[.keyID] == nil ? .keyID : .secret
            throw Problem(description: "it needs a line \"\(missing.rawValue) = ...\"")
        }
        (self.keyID, self.secret, sessionToken) = (keyID, secret, fields[.token])
    }

    private static func profiles(in file: [UInt8]) throws(Problem) -> [String: [Field: String]] {
        var profiles: [String: [Field: String]] = [:]
        var profile = "default"
        let lines = TextFile.text(file).split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (number, text) in zip(1..., lines) {
            let line = text.drop(while: \.isWhitespace)
            if line.first == "[" { profile = line.dropFirst().prefix { $0 != "]" }.filter { $0 != " " }.lowercased() }
            guard !isComment(line), let mark = line.firstIndex(where: { $0 == "=" || $0 == ":" }),
                let field = Field(name: line[..<mark])
            else { continue }
            guard let value = value(line[mark...].dropFirst()) else {
                throw Problem(
                    description: "line \(number): \(field.rawValue) contains a space, a stray quotation mark or a "
                        + "character that is not ASCII; copy it again")
            }
            guard !value.isEmpty else { continue }
            if let earlier = profiles[profile, default: [:]].updateValue(value, forKey: field), earlier != value {
                throw Problem(description: "line \(number): \(field.rawValue) is set twice; remove one")
            }
        }
        return profiles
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

    package var description: String { "(S3 credentials)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
