/// Into how many pieces a chunk is cut, and how many of them bring it back, whichever they are.
package struct PieceCounts: Sendable, Hashable {
    package let needed: Int
    package let total: Int

    /// A node for each.
    package static let totalMax = 20
    /// What is not cut is on one node more than may be lost.
    package static let spareMax = 7

    /// `nil` for counts that make no sense, or cannot be had.
    package init?(needed: Int, total: Int) {
        guard needed >= 1, (1...Self.spareMax).contains(total - needed), total <= Self.totalMax else { return nil }
        (self.needed, self.total) = (needed, total)
    }

    /// So many may be lost.
    package var spare: Int { total - needed }
}

extension PieceCounts: CustomStringConvertible {
    package var description: String { "\(needed) of \(total)" }

    /// As somebody writes it: "4 of 8".
    package init?(_ text: String) {
        let words = text.lowercased().split { $0.isWhitespace || $0 == "-" }
        guard text.first != "-", words.count == 3, words[1] == "of", let needed = Int(words[0]),
            let total = Int(words[2])
        else {
            return nil
        }
        self.init(needed: needed, total: total)
    }
}
