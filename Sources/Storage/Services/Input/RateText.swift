/// A transfer rate as people type it: "20 Mbit/s", "20 Mbps", "2 Mb/s", "2.5 MB/s", "1 MiB per second".
package struct RateText: Sendable, Equatable {
    package let bytesPerSecond: Double
    /// A warning for a spelling that is read as bytes, but may have been meant as bits.
    package let doubt: String?

    package init(_ text: String) throws(InputProblem) {
        let notRate = InputProblem("is not a rate; use a value such as \"20 Mbit/s\" or \"2 MB/s\"")
        var rest = text.filter { !$0.isWhitespace }[...]
        let whole = rest
        guard let number = try DecimalText.take(from: &rest) else { throw notRate }
        let amount = whole.dropLast(rest.count)
        let period = ["/s", "/sec", "/second", "persecond", "ps"].first { rest.lowercased().hasSuffix($0) }
        let unit = rest.dropLast(period?.count ?? 0)
        let name = ["bytes", "byte", "bits", "bit", "b", ""].first { unit.lowercased().hasSuffix($0) } ?? ""
        let prefix = unit.dropLast(name.count)
        guard let factor = ByteSize.factors[prefix.lowercased()], !unit.isEmpty else { throw notRate }
        let letter = prefix.prefix(1).uppercased() + (factor > 1 && factor.nonzeroBitCount == 1 ? "i" : "")
        let readings = InputProblem.ambiguous(
            "bits", "bytes", write: "\(amount) \(letter)bit/s", or: "\(amount) \(letter)B/s")
        var isBits = name.hasPrefix("bit")
        var doubt: String?
        switch (name, unit.last == "b", period) {
        case ("", _, _): throw readings
        case ("b", true, "ps"): isBits = true
        case ("b", false, "ps") where rest.hasSuffix("PS"): throw readings
        case ("b", true, _) where ["K", "M", "G"].contains(prefix): isBits = true
        // Files written with "2 mb/s" have always meant bytes.
        case ("b", true, "/s"): doubt = "is read as bytes per second, but \(readings.complaint)"
        case ("b", true, _): throw readings
        default: break
        }
        bytesPerSecond = number.value * Double(factor) / (isBits ? 8 : 1)
        guard bytesPerSecond < 1e18 else { throw InputProblem("is too large") }
        self.doubt = doubt
    }
}
