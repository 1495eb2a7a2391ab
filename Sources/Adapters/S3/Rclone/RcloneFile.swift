import QuloudCore

/// The sections of an rclone.conf.
struct RcloneFile: Sendable, Equatable {
    typealias Options = [String: String]

    var sections: [String: Options] = [:]
    /// Its content is ciphertext, so it has no sections.
    private(set) var isEncrypted = false

    init() {}

    init(_ bytes: [UInt8]) {
        var name: String?
        for line in (TextFile.lines(bytes) ?? []).map({ Self.trimmed(String(decoding: $0, as: UTF8.self)[...]) }) {
            if line.hasPrefix("RCLONE_ENCRYPT_V") { isEncrypted = true }
            guard !isEncrypted, line.first != "#", line.first != ";" else { continue }
            if line.first == "[", line.last == "]" {
                name = Self.trimmed(line.dropFirst().dropLast())
            } else if let name, let sign = line.firstIndex(where: { $0 == "=" || $0 == ":" }) {
                let value = Self.trimmed(line[line.index(after: sign)...])
                if !value.isEmpty { sections[name, default: [:]][Self.trimmed(line[..<sign])] = value }
            }
        }
    }

    var bytes: [UInt8] {
        let lines = sections.sorted { $0.key < $1.key }.flatMap { name, options in
            ["[\(name)]"] + options.sorted { $0.key < $1.key }.map { "\($0.key) = \($0.value)" } + [""]
        }
        return Array(lines.joined(separator: "\n").utf8)
    }

    private static func trimmed(_ text: Substring) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
