/// Text from elsewhere, for a file that a spreadsheet opens.
package enum CSVText {
    /// A cell that stays text. Spreadsheets run what begins like a formula even in quotation marks, so that gets an
    /// apostrophe before it. Where the list separator is a semicolon they split there, so each part counts as a cell.
    package static func cell(_ text: String) -> String {
        if text.unicodeScalars.allSatisfy({ ("0"..."9").contains($0) || ("a"..."z").contains($0) }) { return text }
        var (cell, isAtStart) = ("\"", true)
        for scalar in SafeText.lines(text).unicodeScalars {
            if isAtStart, "=+-@＝＋－＠".unicodeScalars.contains(scalar) { cell += "'" }
            cell.unicodeScalars += scalar == "\"" ? [scalar, scalar] : [scalar]
            isAtStart =
                scalar == ";" || scalar == "\n" || isAtStart && (scalar.properties.isWhitespace || scalar == "\"")
        }
        return cell + "\""
    }
}
