import FoundationEssentials

/// What the sources say of the types that commands answer with: their fields, and the comments above them.
struct ReportFields {
    struct Field: Equatable {
        var name: String
        var type: String
        var meaning: String
    }
    struct Report: Equatable {
        /// With the type that it stands in: "HoldingsReport.Kept".
        var name: String
        var fields: [Field] = []
    }

    private(set) var reports: [String: Report] = [:]
    /// "String" or "Int" for each enum that has raw values.
    private var rawTypes: [String: String] = [:]

    /// Where two types have one name, the one in these folders counts.
    private static let reportFolders = [
        "Storage/Core/Ports/", "Storage/Services/", "Storage/Runtime/", "Storage/Membership/", "Extensions/",
        "App/Presentation/", "App/Configuration/", "App/Daemon/",
    ]

    init(root: String) throws {
        let files = try FileManager.default.subpathsOfDirectory(atPath: "\(root)/Sources").sorted()
        let preferred = files.filter { file in Self.reportFolders.contains(where: file.hasPrefix) }
        let others = files.filter { file in !Self.reportFolders.contains(where: file.hasPrefix) }
        for file in others + preferred where file.hasSuffix(".swift") {
            read(try String(contentsOfFile: "\(root)/Sources/\(file)", encoding: .utf8))
        }
    }

    /// The report and those that it is made of, in the order in which they are met.
    func family(of name: String) -> [Report] {
        var (family, next) = ([Report](), [name])
        while let name = next.popLast() {
            guard let report = reports[name], !family.contains(report) else { continue }
            family.append(report)
            next += report.fields.compactMap { resolved($0.type, in: name) }.reversed()
        }
        return family
    }

    /// The report that a type names, as Swift looks for it: inside, then beside.
    func resolved(_ type: String, in report: String) -> String? {
        candidates(for: type, in: report).first { reports[$0] != nil }
    }

    /// The same for an enum: the type of its raw values.
    func rawType(of type: String, in report: String) -> String? {
        candidates(for: type, in: report).compactMap { rawTypes[$0] }.first
    }

    private func candidates(for type: String, in report: String) -> [String] {
        let plain = type.filter { !"[]?".contains($0) }.split(separator: ":").last.map { $0.filter { $0 != " " } } ?? ""
        let outer = report.split(separator: ".").first.map(String.init) ?? ""
        return ["\(report).\(plain)", "\(outer).\(plain)", plain]
    }

    private mutating func read(_ source: String) {
        var types: [(name: String, indent: Int)] = []
        var comment: [Substring] = []
        for line in source.split(separator: "\n") {
            let indent = line.prefix { $0 == " " }.count
            let text = line.dropFirst(indent)
            if text.hasPrefix("///") {
                comment.append(text.dropFirst(4))
                continue
            }
            defer { comment = [] }
            while let last = types.last, indent <= last.indent { types.removeLast() }
            let words = text.split(whereSeparator: { " :<".contains($0) }).map(String.init)
            if let keyword = words.firstIndex(where: ["struct", "enum", "class", "extension"].contains),
                text.hasSuffix("{") || text.hasSuffix("}"), words.count > keyword + 1
            {
                types.append(((types.last.map { $0.name + "." } ?? "") + words[keyword + 1], indent))
                if words[keyword] == "enum", let raw = ["String", "Int"].first(where: { text.contains(": \($0),") }) {
                    rawTypes[types[types.count - 1].name] = raw
                }
                if words[keyword] == "struct", text.contains("Codable") || text.contains("Encodable") {
                    reports[types[types.count - 1].name] = Report(name: types[types.count - 1].name)
                }
            } else if let type = types.last, indent == type.indent + 4,
                let field = Self.field(text, comment)
            {
                reports[type.name]?.fields.append(field)
            }
        }
    }

    /// A stored property; nil for everything else.
    private static func field(_ text: Substring, _ comment: [Substring]) -> Field? {
        guard let start = ["package var ", "package let "].first(where: text.hasPrefix), !text.contains("{") else {
            return nil
        }
        let parts = text.dropFirst(start.count).split(separator: "=", maxSplits: 1)
        let declared = parts[0].split(separator: ":", maxSplits: 1).map { $0.trimmed }
        let initial = parts.count > 1 ? parts[1].trimmed : ""
        let type = declared.count > 1 ? declared[1] : inferredType(of: initial)
        return Field(name: declared[0], type: type, meaning: comment.joined(separator: " "))
    }

    private static func inferredType(of initial: String) -> String {
        if initial.first?.isNumber == true { return initial.contains(".") ? "Double" : "Int" }
        if initial.first == "\"" { return "String" }
        return ["true", "false"].contains(initial) ? "Bool" : String(initial.prefix { $0 != "(" })
    }
}

extension Substring {
    fileprivate var trimmed: String {
        String(drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
    }
}
