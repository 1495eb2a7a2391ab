/// Pages to be printed. They stand for themselves: a browser fetches nothing to show them.
enum Paper {
    /// - Parameter body: HTML; words that are secret in a list of the class `secret`.
    static func document(title: String, _ body: String) -> String {
        """
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><title>\(escaped(title))</title>
        <style>
        body { font: 12pt/1.5 serif; max-width: 18cm; margin: 1.5cm auto; }
        ol { columns: 3; font: 13pt/1.8 monospace; padding-left: 3em; }
        svg { width: 6cm; float: right; margin: 0 0 0 1cm; }
        code { font-size: 10pt; }
        section { break-after: page; }
        @media screen { .secret { outline: 2px solid #b00; } }
        </style></head><body>
        \(body)
        </body></html>

        """
    }

    static func list(_ words: [String]) -> String {
        "<ol class=\"secret\">" + words.map { "<li>\(escaped($0))</li>" }.joined() + "</ol>"
    }

    static func escaped(_ text: String) -> String {
        text.reduce(into: "") { result, character in
            switch character {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            default: result.append(character)
            }
        }
    }
}
