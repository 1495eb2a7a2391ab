/// The help on a command, taken apart: what manual pages, completions and the reference are made of. The text itself is the
/// source, so nothing is said twice.
struct HelpPage: Sendable, Equatable {
    /// A name and what it means: an option, or an action of a command.
    struct Item: Sendable, Equatable {
        var term: String
        var text: String
    }

    enum Block: Sendable, Equatable {
        case paragraph(String)
        case items([Item])
        /// Lines that stay as they are.
        case lines([String])
    }

    struct Section: Sendable, Equatable {
        /// Without the colon; empty for what stands before the first title.
        var title: String
        var blocks: [Block]
    }

    /// How to call it; one line for each way.
    var usage: [String] = []
    var sections: [Section] = []

    init(_ text: String) {
        for block in Self.paragraphs(text) {
            if usage.isEmpty, block[0].hasPrefix(Self.usageMark) {
                usage = block.map { String($0.dropFirst(Self.usageMark.count)) }
            } else if block.count > 1, block[0].hasSuffix(":"), block.dropFirst().allSatisfy({ $0.hasPrefix("  ") }) {
                let title = String(block[0].dropLast())
                let lines = block.dropFirst().map { String($0.dropFirst(2)) }
                sections.append(Section(title: title, blocks: [Self.block(lines, isVerbatim: title == "Examples")]))
            } else {
                // What follows a list speaks of the command again.
                if sections.last?.title != "" { sections.append(Section(title: "", blocks: [])) }
                sections[sections.count - 1].blocks.append(Self.block(block, isVerbatim: false))
            }
        }
    }

    /// What the help says of an option, in a few words.
    func summary(of option: Option) -> String {
        for case .items(let items) in sections.flatMap(\.blocks) {
            for item in items where item.term.split(whereSeparator: { " ,".contains($0) }).first == "--\(option.name)" {
                return Self.firstPart(item.text)
            }
        }
        return ""
    }

    /// Words that may follow the command: `drain` in `quloud node drain`.
    var actions: [String] {
        var actions: [String] = []
        for line in usage {
            guard let word = line.split(separator: " ").dropFirst(2).first.map(String.init) else { continue }
            let action = word == "[list]" ? "list" : word
            if action.allSatisfy({ $0.isLowercase }), !actions.contains(action) { actions.append(action) }
        }
        return actions
    }

    // MARK: Taking apart

    private static let usageMark = "Usage: "

    private static func paragraphs(_ text: String) -> [[String]] {
        text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
            .split(whereSeparator: \.isEmpty).map(Array.init)
    }

    private static func block(_ lines: [String], isVerbatim: Bool) -> Block {
        if isVerbatim { return .lines(lines) }
        let isList = lines.contains { $0.hasPrefix("  ") || $0.contains("  ") }
        guard isList else { return .paragraph(lines.joined(separator: " ")) }
        var items: [Item] = []
        for line in lines {
            let text = line.drop { $0 == " " }
            if line.hasPrefix(" "), !items.isEmpty {
                items[items.count - 1].text += (items[items.count - 1].text.isEmpty ? "" : " ") + text
            } else if let gap = text.firstRange(of: "  ") {
                let rest = text[gap.upperBound...].drop { $0 == " " }
                items.append(Item(term: String(text[..<gap.lowerBound]), text: String(rest)))
            } else {
                items.append(Item(term: String(text), text: ""))
            }
        }
        return .items(items)
    }

    /// Up to the first break between two thoughts.
    private static func firstPart(_ text: String) -> String {
        let ends = [". ", "; ", " ("].compactMap { text.firstRange(of: $0)?.lowerBound }
        return String(text[..<(ends.min() ?? text.endIndex)])
    }
}

extension CommandDefinition {
    var page: HelpPage { HelpPage(help) }
}
