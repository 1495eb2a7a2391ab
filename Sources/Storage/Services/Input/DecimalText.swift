/// The number in front of a unit, with a decimal point or comma and optional grouping: "20", "1.5", "1,5", "1,000,000".
struct DecimalText {
    /// The digits without separators, and how many of them follow the decimal sign.
    private let digits: String
    private let places: Int

    var isWhole: Bool { places == 0 }

    /// Removes the number from the start of `text`; nil if there is none.
    /// - Throws: for "1,500", which is 1500 in English and 1.5 in most of Europe. A single point is always decimal.
    static func take(from text: inout Substring) throws(InputProblem) -> DecimalText? {
        let typed = text.prefix { $0.isASCII && ($0.isNumber || $0 == "." || $0 == ",") }
        let groups = typed.split(omittingEmptySubsequences: false) { !$0.isNumber }
        guard groups.allSatisfy({ !$0.isEmpty }) else { return nil }
        let signs = Array(typed.filter { !$0.isNumber })
        let hasFraction = signs.count == 1 || signs.last != signs.first
        let whole = hasFraction ? Array(groups.dropLast()) : groups
        let isGrouped = groups[0].count <= 3 && groups[0].first != "0"
        if signs == [","], isGrouped, groups[1].count == 3 {
            let (large, small) = (String(groups.joined()), groups.joined(separator: "."))
            throw InputProblem(
                "could mean \(large) or \(small): write one of these, without the comma", isAmbiguity: true)
        }
        if whole.count > 1 {
            let isRegular = whole.dropFirst().allSatisfy { $0.count == 3 }
            guard isGrouped, isRegular, Set(signs.prefix(whole.count - 1)).count == 1 else { return nil }
        }
        text = text.dropFirst(typed.count)
        return DecimalText(digits: String(groups.joined()), places: hasFraction ? groups[groups.count - 1].count : 0)
    }

    /// The product, rounded; nil if it is too large.
    func times(_ factor: Int) -> Int? {
        guard isWhole else { return Int(exactly: (value * Double(factor)).rounded()) }
        guard let (product, overflow) = Int(digits)?.multipliedReportingOverflow(by: factor) else { return nil }
        return overflow ? nil : product
    }

    var value: Double { Double("\(digits)e-\(places)") ?? .infinity }
}
