import QuloudCore

/// Decides whether and how a file is read for the index: pure.
///
/// Without the general converter these are the rules of release 0.3, which reruns of its jobs need.
enum FileKind: Equatable {
    case text, pdf, document
    /// Markup or mail that is indexed as it is written, because the converter is missing.
    case undecoded
    /// Mail or text, as its content shows.
    case unnamed
    case skipped(String)

    static let documentMax = VaultFile.sizeMax
    /// Enough for the headers of a mail.
    static let headSize = 64 << 10
    static let packages = "bubblewrap, python3-lxml, python3-openpyxl and uchardet"

    private static let texts: Set<String> = [
        "txt", "md", "markdown", "rst", "org", "tex", "csv", "tsv", "json", "yaml", "yml", "toml", "ini", "xml", "srt",
        "log",
    ]
    private static let markup: Set<String> = ["html", "htm", "eml"]
    private static let documents = markup.union(["docx", "xlsx", "pptx", "odt", "ods", "odp", "epub", "xhtml", "mbox"])

    init(_ path: String, size: Int64, _ converters: Set<Converter>) {
        self = Self.byName(path, converters)
        if case .skipped = self { return }
        let most = self == .text || self == .undecoded ? TextParts.fileMax : Self.documentMax
        if size > most { self = .skipped(Self.tooLarge(most)) }
    }

    static func tooLarge(_ most: Int) -> String { "larger than \(Wording.bytes(most))" }

    /// What the converter is to take a waiting file for.
    static func format(of path: String, _ bytes: [UInt8]) -> String {
        if let ending = ending(of: path), ending == "pdf" || documents.contains(ending) { return ending }
        return isMail(bytes) ? "eml" : "txt"
    }

    /// Whether it begins like a message or an mbox.
    static func isMail(_ bytes: [UInt8]) -> Bool {
        let head = String(decoding: bytes.prefix(headSize), as: UTF8.self).lowercased()
        let lines = head.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).prefix { !$0.isEmpty }
        let names = Set(lines.filter { $0.contains(":") }.map { $0.prefix { $0 != ":" } })
        return names.contains("from") && !names.isDisjoint(with: ["date", "message-id", "received", "mime-version"])
    }

    private static func byName(_ path: String, _ converters: Set<Converter>) -> FileKind {
        let converts = converters.contains(.general)
        guard let ending = ending(of: path) else { return converts ? .unnamed : .text }
        if ending == "pdf" {
            return converters.contains(.pdf) ? .pdf : .skipped("PDFs need the packages poppler-utils and bubblewrap")
        }
        if converts, documents.contains(ending) { return .document }
        if converts, isInMaildir(path) { return .unnamed }
        if markup.contains(ending) { return .undecoded }
        if texts.contains(ending) { return .text }
        let isConvertible = documents.contains(ending) || isInMaildir(path)
        return .skipped(isConvertible ? "this format needs the packages \(packages)" : "not a supported format")
    }

    private static func ending(of path: String) -> String? {
        let name = path.split(separator: "/").last ?? ""
        return name.lastIndex(of: ".").map { name[name.index(after: $0)...].lowercased() }
    }

    /// Such a name begins with a time and ends with a host name, whose last part is no extension.
    private static func isInMaildir(_ path: String) -> Bool {
        let parts = path.split(separator: "/").suffix(2)
        guard let folder = parts.first, let name = parts.last, folder == "cur" || folder == "new" else { return false }
        return name.prefix(while: \.isNumber).count >= 9 || name.contains(":2,")
    }
}
