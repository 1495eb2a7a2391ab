/// Lines of a manual page, as man(7) reads them.
struct Roff {
    private(set) var text = ""

    /// - Parameter section: 1 for commands, 5 for files.
    init(title: String, section: Int, version: String) {
        // Without a date: the same version makes the same page.
        request("TH", [title.uppercased(), String(section), "", "quloud \(version)", "Quloud"])
        // Words stay whole, and lines ragged: half of them are code.
        text += ".nh\n.ad l\n"
    }

    /// Sections of the configuration stay as they are written.
    mutating func section(_ title: String) { request("SH", [title.hasPrefix("[") ? title : title.uppercased()]) }

    /// What whatis(1) finds it by.
    mutating func title(_ name: String, _ summary: String) {
        text += "\(Self.escaped(name)) \\- \(Self.escaped(summary))\n"
    }

    mutating func paragraph(_ words: String) { text += ".PP\n\(Self.line(words))\n" }

    mutating func item(_ term: String, _ words: String) {
        text += ".TP\n\\fB\(Self.escaped(term))\\fR\n\(words.isEmpty ? "\\&" : Self.line(words))\n"
    }

    mutating func lines(_ lines: [String]) {
        text += ".PP\n.nf\n.RS 4\n" + lines.map { Self.line($0) + "\n" }.joined() + ".RE\n.fi\n"
    }

    mutating func blocks(_ blocks: [HelpPage.Block]) {
        for block in blocks {
            switch block {
            case .paragraph(let words): paragraph(words)
            case .items(let items): for item in items { self.item(item.term, item.text) }
            case .lines(let lines): self.lines(lines)
            }
        }
    }

    private mutating func request(_ name: String, _ arguments: [String]) {
        let quoted = arguments.map { "\"\(Self.escaped($0).replacing("\"", with: "\\(dq"))\"" }
        text += ".\(name) \(quoted.joined(separator: " "))\n"
    }

    /// One that begins with a dot or a quote would be a request.
    private static func line(_ words: String) -> String {
        (words.hasPrefix(".") || words.hasPrefix("'") ? "\\&" : "") + escaped(words)
    }

    /// Characters that would come out as others: people copy from manual pages.
    static func escaped(_ words: String) -> String {
        var result = ""
        for character in words {
            switch character {
            case "\\": result += "\\e"
            case "-": result += "\\-"
            case "'": result += "\\(aq"
            case "`": result += "\\(ga"
            case "^": result += "\\(ha"
            case "~": result += "\\(ti"
            default: result.append(character)
            }
        }
        return result
    }
}
