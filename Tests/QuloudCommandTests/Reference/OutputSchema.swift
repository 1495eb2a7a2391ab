import FoundationEssentials

/// Writes docs/reference/output.schema.json: what each command prints with `--json`.
struct OutputSchema {
    /// A field whose JSON form the sources do not tell.
    struct UnknownType: Error {
        let report: String
        let field: ReportFields.Field
    }

    let fields: ReportFields

    private static let introduction = """
        What Quloud's commands print with --json, one value per line. For a line of `quloud key list`, use \
        #/$defs/quloud.key.list; an action without a definition of its own has that of its command. Errors go to \
        standard error, as #/$defs/Error. Fields whose names end in At are times in \
        milliseconds since 1970-01-01 UTC, and names that end in Seconds or Bytes give the unit. Later versions may \
        add fields, so ignore any that you do not recognize.
        """

    private static let error = """
            "Error": {
              "type": "object",
              "properties": {
                "error": {"type": "string"},
                "errors": {"type": "array", "items": {"type": "string"}, "description": "Each message, if there are several."},
                "hint": {"type": ["string", "null"], "description": "What to do."},
                "code": {"type": "integer", "description": "The exit status."},
                "name": {"type": "string", "description": "For jobs, rooms and tables: a name from the specification."},
                "expected": {"type": ["string", "null"], "description": "For jobs."},
                "found": {"type": ["string", "null"], "description": "For jobs."},
                "party": {"type": "string", "description": "For rooms and tables: who is at fault."}
              },
              "required": ["error", "hint", "code"]
            }
        """

    /// One field to a line, so that a change reads well in a diff.
    /// - Parameter answers: the reports of each command line, such as "backup --dry-run".
    func text(of answers: [(command: String, reports: [String])]) throws -> String {
        let commands = Dictionary(grouping: answers) { answer in
            answer.command.split(separator: " ").filter { !$0.hasPrefix("--") }.joined(separator: ".")
        }
        var definitions = commands.sorted { $0.key < $1.key }.map { name, forms in
            let choices = forms.flatMap { form in
                form.reports.map { "{\(Self.line(of: $0)), \"title\": \(Self.quoted("quloud " + form.command))}" }
            }
            return "    \"quloud.\(name)\": {\"anyOf\": [\(choices.joined(separator: ", "))]}"
        }
        definitions.append(Self.error)
        let names = Set(answers.flatMap(\.reports).map(Self.element).flatMap(fields.family).map(\.name))
        definitions += try names.sorted().compactMap { fields.reports[$0] }.map(definition)
        return """
            {
              "$schema": "https://json-schema.org/draft/2020-12/schema",
              "$comment": "Generated: QULOUD_WRITE_REFERENCE=1 scripts/test ReferenceTests",
              "title": "Quloud's JSON output",
              "description": \(Self.quoted(Self.introduction)),
              "$defs": {
            \(definitions.joined(separator: ",\n"))
              }
            }

            """
    }

    private func definition(of report: ReportFields.Report) throws -> String {
        let properties = try report.fields.map { field in
            guard let shape = shape(of: field.type[...], in: report.name) else {
                throw UnknownType(report: report.name, field: field)
            }
            let meaning = field.meaning.isEmpty ? "" : ", \"description\": \(Self.quoted(Self.description(of: field)))"
            return "\n        \"\(field.name)\": {\(shape)\(meaning)}"
        }
        let required = report.fields.filter { !$0.type.hasSuffix("?") }.map { Self.quoted($0.name) }
        return """
                "\(report.name)": {
                  "type": "object",
                  "properties": {\(properties.joined(separator: ","))
                  },
                  "required": [\(required.joined(separator: ", "))]
                }
            """
    }

    /// The keywords for a Swift type; nil if it is unknown.
    private func shape(of type: Substring, in report: String) -> String? {
        if type.hasSuffix("?") { return shape(of: type.dropLast(), in: report) }
        if type.hasPrefix("[String: ") {
            let values = shape(of: type.dropFirst("[String: ".count).dropLast(), in: report)
            return values.map { #""type": "object", "additionalProperties": {\#($0)}"# }
        }
        if type.hasPrefix("[") {
            return shape(of: type.dropFirst().dropLast(), in: report).map { #""type": "array", "items": {\#($0)}"# }
        }
        if let name = fields.resolved(String(type), in: report) { return Self.reference(name) }
        switch type {
        case "Int", "Int32", "Int64", "UInt16", "UInt32", "UInt64": return #""type": "integer""#
        case "Double": return #""type": "number""#
        case "Bool": return #""type": "boolean""#
        case "String", "RawText": return #""type": "string""#
        case "EventValue": return #""type": ["boolean", "number", "string"]"#
        default: return fields.rawType(of: String(type), in: report).flatMap { shape(of: $0[...], in: report) }
        }
    }

    /// The field's comment in JSON terms: a nil property is left out of the object.
    private static func description(of field: ReportFields.Field) -> String {
        let text = field.meaning.replacing("`nil`", with: "nil").replacing("nil", with: "missing")
        return field.meaning.hasPrefix("nil") || field.meaning.hasPrefix("`nil`") ? "M" + text.dropFirst() : text
    }

    /// The report in "Array<Report>", or the report itself.
    static func element(of type: String) -> String {
        type.hasPrefix("Array<") ? String(type.dropFirst("Array<".count).dropLast()) : type
    }

    private static func line(of type: String) -> String {
        type == element(of: type) ? reference(type) : #""type": "array", "items": {\#(reference(element(of: type)))}"#
    }

    private static func reference(_ report: String) -> String { ##""$ref": "#/$defs/\##(report)""## }

    private static func quoted(_ text: String) -> String {
        "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }
}
