import QuloudCore

/// Changes keys in TOML text, and keeps its comments, order and line ends.
///
/// toml++ drops comments, so it cannot write the file back. It is asked instead where a statement or a comment begins,
/// and whether an edit changed anything but the key that was meant.
struct TOMLEditor {
    /// The text has a form that cannot be edited in place, such as an array of inline tables.
    struct UnsupportedLayout: Error {}

    /// A table header, or a key with its value.
    private struct Statement {
        let lines: Range<Int>
        let isHeader: Bool
        /// From the root, such as `owner.quorum`, `backup[1]` or `backup[1].keep`.
        let path: String
        /// The path of the header that it stands under.
        let table: String
    }

    private var lines: [String]
    private let lineEnd: String

    init(_ bytes: [UInt8]) {
        let text = TextFile.utf8(bytes)
        let parts = text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let isCRLF = parts.count > 1 && parts[0].last == UInt8(ascii: "\r")
        lineEnd = isCRLF ? "\r\n" : "\n"
        lines = parts.map { String(decoding: $0.last == UInt8(ascii: "\r") ? $0.dropLast() : $0, as: UTF8.self) }
        if lines.last == "" { lines.removeLast() }
    }

    var bytes: [UInt8] { Array(lines.map { $0 + lineEnd }.joined().utf8) }

    func has(_ path: String) -> Bool { (try? Self.values(in: lines))?.contains { $0.path == path } ?? false }

    /// Whether the key's section has a comment such as `#capacity = "100 GiB"`.
    func showsDefault(_ path: String) -> Bool {
        let section = path.prefix { $0 != "." }
        let block = lines.drop { $0 != "[\(section)]" }.dropFirst().prefix { !$0.hasPrefix("[") && !$0.hasPrefix("#[") }
        return block.contains { $0.hasPrefix("#\(path.dropFirst(section.count + 1)) = ") }
    }

    /// Adds lines at the end, after an empty one.
    mutating func append(_ more: [String]) {
        lines += (lines.last?.isEmpty == false ? [""] : []) + more
    }

    /// - Parameters:
    ///   - path: a key, or with a nil `value` also a table to remove.
    ///   - value: as TOML; nil removes.
    mutating func set(_ path: String, to value: String?) throws {
        let before = try Self.values(in: lines)
        var edited = self
        try edited.change(path, to: value)
        let after = try? Self.values(in: edited.lines)
        let wanted = try value.map { try Self.values(in: ["key = \($0)"]).map(\.value) } ?? []
        // Removing one of several tables renumbers the later ones, so only the values are compared.
        let others = before.filter { !$0.path.isAt(orBelow: path) }.map(\.value)
        let isRight =
            value == nil
            ? after?.map(\.value) == others
            : after?.filter { $0.path != path }.map(\.value) == others
                && after?.filter { $0.path == path }.map(\.value) == wanted
        guard isRight else { throw UnsupportedLayout() }
        self = edited
    }

    private mutating func change(_ path: String, to value: String?) throws {
        let statements = try statements()
        if let found = statements.first(where: { !$0.isHeader && $0.path == path }), let value {
            return replace(found, with: value)
        }
        if let inline = statements.first(where: { !$0.isHeader && path.hasPrefix($0.path + ".") }) {
            var fields = try Self.values(in: lines).filter { $0.path.isAt(orBelow: inline.path) }
                .map { (path: $0.path, text: $0.value.source) }
            let place = fields.firstIndex { $0.path == path } ?? fields.count
            fields.removeAll { $0.path == path }
            if let value { fields.insert((path, value), at: place) }
            let text = fields.map { "\($0.path.dropFirst(inline.path.count + 1)) = \($0.text)" }.joined(separator: ", ")
            return replace(inline, with: fields.isEmpty ? "{}" : "{ \(text) }")
        }
        let doomed = statements.filter { $0.path.isAt(orBelow: path) }
        for statement in doomed.reversed() {
            lines.replaceSubrange(statement.lines, with: comments(in: statement))
        }
        if let first = doomed.first, first.isHeader, first.lines.lowerBound > 0 {
            let gap = first.lines.lowerBound - 1
            if lines[gap].isEmpty, gap + 1 == lines.count || lines[gap + 1].isEmpty { lines.remove(at: gap) }
        }
        if let value { try insert(path, value) }
    }

    /// Comments inside a value of several lines move above it.
    private mutating func replace(_ statement: Statement, with value: String) {
        let first = lines[statement.lines.lowerBound]
        let key = first.prefix { $0 != "=" }
        let found = comments(in: statement)
        let isOneLine = statement.lines.count == 1
        let line = "\(key)= \(value)" + (isOneLine ? found.map { " " + $0 }.joined() : "")
        lines.replaceSubrange(statement.lines, with: (isOneLine ? [] : found) + [line])
    }

    /// In the place of the comment that shows the key's default, or else after the table's last key.
    private mutating func insert(_ path: String, _ value: String) throws {
        let statements = try statements()
        let section = String(path.prefix { $0 != "." })
        let headers = statements.filter { $0.isHeader && path.hasPrefix($0.path + ".") }
        guard let header = headers.max(by: { $0.path.count < $1.path.count }) else {
            let dotted = statements.last { $0.table.isEmpty && !$0.isHeader && $0.path.isAt(orBelow: section) }
            guard let dotted else {
                return append(["[\(section)]", "\(path.dropFirst(section.count + 1)) = \(value)"])
            }
            return lines.insert("\(path) = \(value)", at: dotted.lines.upperBound)
        }
        let key = path.dropFirst(header.path.count + 1)
        let end = statements.first { $0.isHeader && $0.lines.lowerBound > header.lines.lowerBound }?.lines.lowerBound
        let block = (header.lines.upperBound..<(end ?? lines.count)).prefix { !lines[$0].hasPrefix("#[") }
        if let shown = block.last(where: { lines[$0].hasPrefix("#\(key) = ") }) {
            lines[shown] = "\(key) = \(value)"
        } else {
            let last = statements.last { !$0.isHeader && $0.table == header.path } ?? header
            lines.insert("\(key) = \(value)", at: last.lines.upperBound)
        }
    }

    // MARK: Asking the parser

    /// Every key that is not a table, in the order of the text.
    private static func values(in lines: some Sequence<String>) throws(TOMLError) -> [TOMLEntry] {
        try TOMLDocument.entries(of: Array(lines.joined(separator: "\n").utf8)).filter { entry in
            if case .array(let elements) = entry.value { !elements.contains(.table) } else { entry.value != .table }
        }
    }

    private func statements() throws -> [Statement] {
        let entries = try TOMLDocument.entries(of: bytes)
        var (statements, table, start) = ([Statement](), "", 0)
        while start < lines.count {
            let text = lines[start].drop(while: \.isWhitespace)
            var end = start + 1
            defer { start = end }
            guard let first = text.first, first != "#" else { continue }
            if first == "[" {
                let named = entries.filter { $0.line == start + 1 }.map(\.path)
                // A table that follows one of its own subtables is listed at that one's line.
                let own = try named.max { $0.count < $1.count } ?? TOMLDocument.entries(of: Array(text.utf8)).last?.path
                guard let path = own else { throw UnsupportedLayout() }
                table = path
                statements.append(Statement(lines: start..<end, isHeader: true, path: path, table: path))
                continue
            }
            while end < lines.count, (try? Self.values(in: lines[start..<end])) == nil { end += 1 }
            guard let key = try? Self.values(in: [text.prefix { $0 != "=" } + "= 0"]).first?.path else {
                throw UnsupportedLayout()
            }
            let path = table.isEmpty ? key : "\(table).\(key)"
            statements.append(Statement(lines: start..<end, isHeader: false, path: path, table: table))
        }
        return statements
    }

    /// A "#" begins a comment if the statement means the same without the rest of the line.
    private func comments(in statement: Statement) -> [String] {
        let own = Array(lines[statement.lines])
        let meaning = try? Self.values(in: own)
        return own.enumerated().compactMap { number, line in
            let start = line.indices.first { index in
                guard line[index] == "#" else { return false }
                var cut = own
                cut[number] = String(line[..<index])
                return (try? Self.values(in: cut)) == meaning
            }
            return start.map { String(line[$0...]) }
        }
    }
}

extension String {
    fileprivate func isAt(orBelow path: String) -> Bool { self == path || hasPrefix(path + ".") }
}

extension TOMLValue {
    /// The value as TOML, for the kinds that configuration keys take.
    fileprivate var source: String {
        switch self {
        case .string(let text): TOMLText.quote(text)
        case .array(let elements): "[\(elements.map(\.source).joined(separator: ", "))]"
        default: text
        }
    }
}
