/// Counts and sizes as they appear in messages.
package enum Wording {
    /// "1,234,567"
    package static func number(_ number: some BinaryInteger) -> String {
        let digits = String(number.magnitude)
        var text = number < 0 ? "-" : ""
        for (index, digit) in digits.enumerated() {
            if index > 0, (digits.count - index).isMultiple(of: 3) { text += "," }
            text.append(digit)
        }
        return text
    }

    /// "1 chunk", "1,234 chunks"
    /// - Parameter many: the plural, if it is not `one` with an "s".
    package static func count(_ count: some BinaryInteger, _ one: String, _ many: String? = nil) -> String {
        let plural = many ?? one + "s"
        return "\(number(count)) \(count == 1 ? one : plural)"
    }

    /// "999 B", "1.50 KiB", "12.3 GiB", "123 MiB"
    package static func bytes(_ count: some BinaryInteger) -> String {
        let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"]
        var value = Double(count.magnitude)
        guard value >= 1024 else { return "\(count) B" }
        var unit = 0
        // 999.5 would be shown with four digits.
        while value >= 999.5, unit < units.count - 1 {
            value /= 1024
            unit += 1
        }
        let factor: Int = value < 9.995 ? 100 : value < 99.95 ? 10 : 1
        let scaled = Int((value * Double(factor)).rounded())
        // Adding the factor keeps leading zeros.
        let fraction = String(scaled % factor + factor).dropFirst()
        let digits = fraction.isEmpty ? "\(scaled)" : "\(scaled / factor).\(fraction)"
        return "\(count < 0 ? "-" : "")\(digits) \(units[unit])"
    }

    /// A name as one word of a shell command in a hint: `garden`, `'Ben NAS'`.
    package static func argument(_ name: String) -> String {
        // By scalars: a combining mark would hide a quotation mark in a character.
        let scalars = name.unicodeScalars
        func isBare(_ scalar: Unicode.Scalar) -> Bool {
            scalar.properties.isAlphabetic || ("0"..."9").contains(scalar) || "-_.:@+=/".unicodeScalars.contains(scalar)
        }
        guard name.isEmpty || !scalars.allSatisfy(isBare) else { return name }
        // A backtick would end the command in the message around it.
        func needsEscape(_ scalar: Unicode.Scalar) -> Bool { !scalar.isPlain || scalar == "`" }
        guard scalars.contains(where: needsEscape) else {
            return "'" + scalars.map { $0 == "'" ? "'\\''" : String($0) }.joined() + "'"
        }
        let escaped = scalars.map { scalar in
            guard needsEscape(scalar) || scalar == "'" || scalar == "\\" else {
                return String(scalar)
            }
            return scalar.utf8.map { "\\x" + String(Int($0) + 256, radix: 16).dropFirst() }.joined()
        }
        return "$'\(escaped.joined())'"
    }

    /// "photos", "photos and mail"; of more than four names, the first three and how many more there are.
    package static func shortList(_ names: [String]) -> String {
        let shown = names.count > 4 ? Array(names.prefix(3)) + ["\(number(names.count - 3)) more"] : names
        guard shown.count > 1, let last = shown.last else { return shown.first ?? "" }
        return "\(shown.dropLast().joined(separator: ", ")) and \(last)"
    }

    /// Names with commas between them; of more than four, as `shortList` has them.
    package static func enumeration(_ names: [String]) -> String {
        names.count > 4 ? shortList(names) : names.joined(separator: ", ")
    }

    /// The advice for data that cannot be reached. It suits an owner with one disk as it does one with many holders.
    package static let connectAll = "connect the disks and machines that have your backups"

    /// "garden is", "attic, garden are"
    package static func subject(_ names: [String]) -> String {
        "\(names.sorted().joined(separator: ", ")) \(names.count == 1 ? "is" : "are")"
    }
}

extension Wording {
    /// The same for a path, which need not be UTF-8.
    package static func argument(bytes: [UInt8]) -> String {
        if let text = String(validating: bytes, as: UTF8.self) { return argument(text) }
        return "$'" + bytes.map { "\\x" + String(Int($0) + 256, radix: 16).dropFirst() }.joined() + "'"
    }
}
