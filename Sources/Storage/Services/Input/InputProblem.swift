/// Why a typed value was refused.
package struct InputProblem: Error, Sendable, Equatable {
    /// Follows the quoted value in a sentence: "is not a size; use …".
    package let complaint: String
    /// The value has two readings, rather than none.
    let isAmbiguity: Bool

    package init(_ complaint: String, isAmbiguity: Bool = false) {
        (self.complaint, self.isAmbiguity) = (complaint, isAmbiguity)
    }

    static func ambiguous(_ first: String, _ second: String, write one: String, or other: String) -> InputProblem {
        InputProblem("could mean \(first) or \(second): write \"\(one)\" or \"\(other)\"", isAmbiguity: true)
    }
}

extension StringProtocol {
    /// Without white space at either end.
    package var stripped: String {
        var rest = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest = rest.dropLast() }
        return String(rest)
    }

    /// In lower case, split at any kind of white space.
    var lowercaseWords: [String] { lowercased().split(whereSeparator: \.isWhitespace).map(String.init) }

    /// Unlike `Int.init`, accepts no sign.
    var digitsValue: Int? { utf8.allSatisfy { (0x30...0x39).contains($0) } ? Int(self) : nil }
}
