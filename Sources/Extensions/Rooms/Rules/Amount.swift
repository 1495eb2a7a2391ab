import QuloudServices

/// A number as a spreadsheet shows it: with a sign or parentheses, a currency, and groups of thousands.
package struct Amount: Sendable, Equatable {
    package enum Mark: String, Sendable, CaseIterable {
        case point, comma

        fileprivate var character: Character { self == .point ? "." : "," }
    }

    /// What 32 bits hold, with or without a sign.
    package static let range = Int(Int32.min)...Int(UInt32.max)
    package static let decimalsMax = 9

    /// The number without its decimal mark, and without zeros at the end of its decimals.
    package let digits: Int
    package let scale: Int
    /// The decimals as written.
    package let decimals: Int

    /// The amount in units of 10 to the power of minus `scale`; nil if that is out of range.
    package func units(at scale: Int) -> Int? {
        var units = digits
        for _ in self.scale..<max(scale, self.scale) where Self.range.contains(units) { units *= 10 }
        return Self.range.contains(units) ? units : nil
    }

    package static func text(of units: Int, scale: Int, decimals: Int) -> String {
        let digits = String(units.magnitude) + String(repeating: "0", count: max(0, decimals - scale))
        let padded = String(repeating: "0", count: max(0, decimals + 1 - digits.count)) + digits
        return (units < 0 ? "-" : "") + padded.dropLast(decimals) + (decimals > 0 ? "." + padded.suffix(decimals) : "")
    }
}

/// A cell that looks like an amount. Which of "." and "," is its decimal mark may depend on the other cells.
package struct AmountCell: Sendable {
    /// Empty for none.
    package private(set) var currency = ""
    private var isNegative = false
    private var body: [Character]

    /// nil for anything else.
    package init?(_ text: String) {
        let rest = Array(text.stripped)
        guard let start = rest.firstIndex(where: { $0.isDigit || ".,".contains($0) }),
            let end = rest.lastIndex(where: \.isDigit), start <= end
        else { return nil }
        body = Array(rest[start...end])
        var (before, after, signs) = (rest[..<start], rest[(end + 1)...], 0)
        if let open = before.firstIndex(of: "("), let close = after.firstIndex(of: ")") {
            before.remove(at: open)
            after.remove(at: close)
            (signs, isNegative) = (1, true)
        }
        for character in before + after where !character.isWhitespace {
            if "+-−".contains(character) {
                (signs, isNegative) = (signs + 1, character != "+")
            } else {
                currency.append(character)
            }
        }
        let isCode = currency.count == 3 && currency.allSatisfy { $0.isASCII && $0.isUppercase }
        guard signs <= 1, currency.isEmpty || isCode || currency.count == 1 && currency.allSatisfy(\.isCurrencySymbol)
        else { return nil }
    }

    /// nil if the cell cannot be read with this decimal mark.
    package func amount(with mark: Amount.Mark) -> Amount? {
        let halves = body.split(separator: mark.character, omittingEmptySubsequences: false)
        let (whole, fraction) = (halves[0], halves.count > 1 ? halves[1] : [])
        guard halves.count <= 2, fraction.allSatisfy(\.isDigit), Self.isGroupedWell(whole) else { return nil }
        let kept = fraction.reversed().drop { $0 == "0" }.reversed()
        // A number beyond 64 bits is out of range like any other.
        let size = Int("0" + String(whole.filter(\.isDigit) + kept)) ?? .max
        return Amount(digits: isNegative ? -size : size, scale: kept.count, decimals: fraction.count)
    }

    private static func isGroupedWell(_ whole: ArraySlice<Character>) -> Bool {
        guard let separator = whole.first(where: { !$0.isDigit }) else { return true }
        let groups = whole.split(separator: separator, omittingEmptySubsequences: false)
        return (separator.isWhitespace || ".,'’".contains(separator)) && groups.joined().allSatisfy(\.isDigit)
            && (1...3).contains(groups[0].count) && groups[0].first != "0"
            && groups.dropFirst().allSatisfy { $0.count == 3 }
    }
}

extension Character {
    fileprivate var isDigit: Bool { asciiValue.map { (0x30...0x39).contains($0) } ?? false }
}
