/// Sizes as people type them: "20 GiB", "200G", "1,5 TB", "512 megabytes", "4096".
///
/// Letter case and spaces do not matter. "GB" is decimal and "GiB" binary. A lone "G" is binary, as in restic and df.
package enum ByteSize {
    private static let prefixes = [
        ("k", "kilo", "kibi"), ("m", "mega", "mebi"), ("g", "giga", "gibi"), ("t", "tera", "tebi"),
        ("p", "peta", "pebi"),
    ]

    /// Unit prefixes in lower case, such as "m", "mega", "mi" and "mebi".
    static let factors: [String: Int] = {
        var (factors, decimal, binary) = (["": 1], 1, 1)
        for (letter, decimalName, binaryName) in prefixes {
            (decimal, binary) = (decimal * 1000, binary * 1024)
            (factors[letter], factors[decimalName]) = (decimal, decimal)
            (factors[letter + "i"], factors[binaryName]) = (binary, binary)
        }
        return factors
    }()

    /// - Returns: bytes. A number without a unit is bytes, too.
    package static func read(_ text: String) throws(InputProblem) -> Int {
        var rest = text.filter { !$0.isWhitespace }[...]
        guard let number = try DecimalText.take(from: &rest), let factor = factor(of: rest.lowercased()),
            number.isWhole || factor > 1
        else { throw InputProblem("is not a size; use a value such as \"20 GiB\"") }
        guard let bytes = number.times(factor) else { throw InputProblem("is too large") }
        return bytes
    }

    private static func factor(of unit: String) -> Int? {
        if let name = ["bytes", "byte", "b"].first(where: { unit.hasSuffix($0) }) {
            return factors[String(unit.dropLast(name.count))]
        }
        return unit.count > 2 ? nil : factors[unit.count == 1 ? unit + "i" : unit]
    }

    /// A warning for a small number without a unit, which was probably not meant as bytes.
    package static func doubt(about text: String) -> String? {
        let groups = text.stripped.prefix { $0.isNumber || $0 == "." }.split(separator: ".")
        if groups.count == 2, groups[0].count <= 3, groups[0].first != "0", groups[1].count == 3 {
            return "the point in \(text.stripped) is a decimal point; if you mean \(groups.joined()), leave it out"
        }
        guard let bytes = text.stripped.digitsValue, (1..<1_000_000).contains(bytes) else { return nil }
        return "\(bytes) without a unit means \(bytes) bytes; write \"\(bytes) B\" or, for example, \"\(bytes) GiB\""
    }

    private static let writtenUnits: [(name: String, bytes: Int)] = [
        ("TiB", 1 << 40), ("TB", 1_000_000_000_000), ("GiB", 1 << 30), ("GB", 1_000_000_000), ("MiB", 1 << 20),
        ("MB", 1_000_000), ("KiB", 1 << 10),
    ]

    /// A short, exact text that `read` reads back: "20 GiB", "200 GB", "1000 B".
    package static func text(_ bytes: Int) -> String {
        let unit = writtenUnits.first { bytes >= $0.bytes && bytes.isMultiple(of: $0.bytes) }
        guard let unit else { return "\(bytes) B" }
        return "\(bytes / unit.bytes) \(unit.name)"
    }
}
