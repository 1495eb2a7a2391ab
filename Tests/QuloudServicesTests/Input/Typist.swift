import QuloudTestKit

/// Types the same value in the many ways that people do, always alike for one seed.
struct Typist {
    private let entropy: SeededEntropy

    init(seed: UInt64) { entropy = SeededEntropy(seed: seed) }

    func int(in range: Range<Int>) -> Int { entropy.int(in: range) }

    func pick<Element>(_ all: [Element]) -> Element { all[int(in: 0..<all.count)] }

    /// With the no-break spaces that text from a web page has.
    var space: String { pick([" ", "  ", "\t", "\u{A0}", "\u{202F}"]) }

    private var optionalSpace: String { pick(["", space]) }

    /// The words in any letter case and spacing.
    func typing(_ text: String) -> String {
        let letters = text.map { $0 == " " ? space : pick([$0.lowercased(), $0.uppercased()]) }
        return optionalSpace + letters.joined() + optionalSpace
    }

    /// A number with either decimal sign, and one of the spellings of a unit.
    func typing(quarters: Int, _ spellings: [String]) -> String {
        let digits = ["", "25", "5", "75"][quarters % 4]
        let fraction = digits.isEmpty ? "" : pick([".", ","]) + digits
        return "\(optionalSpace)\(quarters / 4)\(fraction)\(typing(pick(spellings)))"
    }

    /// A time of day on the 12-hour or the 24-hour clock.
    func clock(_ hour: Int, _ minute: Int) -> String {
        let minutes = minute < 10 ? "0\(minute)" : "\(minute)"
        let half = pick(hour < 12 ? ["am", " am", " a.m."] : ["pm", " pm", " p.m."])
        let small = (hour + 11) % 12 + 1
        return pick(["", "at "]) + pick(["\(hour):\(minutes)", "\(small):\(minutes)\(half)"])
    }
}
