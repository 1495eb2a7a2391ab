import QuloudCore
import QuloudSharing

/// All that an organiser writes.
package struct RoomPlan: Codable, Sendable, Equatable {
    package var terms = RoomTerms()
    /// For some attributes of the schema, the values that a profile may have.
    package var criteria: [Attribute] = []
    package var questions: [RoomQuestion] = []

    package init() {}

    package var flaws: [PlanFlaw] { terms.flaws + terms.flaws(of: criteria) + terms.flaws(of: questions) }
}

/// A mistake in a definition.
package struct PlanFlaw: Sendable, Equatable {
    /// The key, as in the definition's file.
    package let path: [String]
    package let complaint: String

    init(_ path: String..., complaint: String) { (self.path, self.complaint) = (path, complaint) }

    package var text: String { "\(path.joined(separator: ".")) \(complaint)" }
}

package enum RoomLimits {
    package static let respondents = 2000
    package static let talliers = 8
    /// Values of all attributes together, and options of all questions together.
    package static let values = 128
    package static let questions = 32
    /// Rooms that one node hosts at a time.
    package static let rooms = 16
    /// How often a card may hand in a profile for one room.
    package static let enrolments = 8
    static let termBytes = 16 << 10
    static let questionBytes = 64 << 10
    /// Bytes of a name or an attribute's value; of a title or an option; and of a question.
    package static let (name, label, text) = (64, 200, 1000)
    /// How long a card stays connected to the node that it last used.
    package static let lease: Duration = .seconds(120)
}

extension RoomTerms {
    package var flaws: [PlanFlaw] {
        var flaws: [PlanFlaw?] = [
            name.nameComplaint.map { PlanFlaw("name", complaint: $0) },
            title.isEmpty ? nil : title.complaint(sizeMax: RoomLimits.label).map { PlanFlaw("title", complaint: $0) },
            profile.nameComplaint.map { PlanFlaw("profile", complaint: $0) },
        ]
        flaws += schema.flaws(in: "attributes") + filter.flaws(in: "filter")
        if !(1...RoomLimits.respondents).contains(minimum) {
            flaws.append(PlanFlaw("min_answers", complaint: "must be a number from 1 to \(RoomLimits.respondents)"))
        }
        if let joinUntil, let answerUntil, answerUntil <= joinUntil {
            flaws.append(PlanFlaw("answer_until", complaint: "must be later than join_until"))
        }
        if let both = filter.first(where: { schema.values(of: $0.name) != nil }) {
            flaws.append(PlanFlaw("filter", both.name, complaint: "is public, so it cannot also be in [attributes]"))
        }
        if schema.flatMap(\.values).count > RoomLimits.values {
            flaws.append(PlanFlaw("attributes", complaint: "has more than \(RoomLimits.values) values in all"))
        } else if encoded.count > RoomLimits.termBytes {
            flaws.append(PlanFlaw("filter", complaint: "and the attributes take more than 16 KiB"))
        }
        return flaws.compactMap(\.self)
    }

    func flaws(of criteria: [Attribute]) -> [PlanFlaw] {
        criteria.flaws(in: "criteria")
            + criteria.compactMap { criterion in
                guard let known = schema.values(of: criterion.name) else {
                    return PlanFlaw("criteria", criterion.name, complaint: "is not in [attributes]")
                }
                return criterion.values.first { known.position(of: $0) == nil }.map {
                    PlanFlaw("criteria", criterion.name, complaint: "has \"\($0)\", which is not one of its values")
                }
            }
    }

    func flaws(of questions: [RoomQuestion]) -> [PlanFlaw] {
        guard (1...RoomLimits.questions).contains(questions.count) else {
            return [PlanFlaw("questions", complaint: "needs 1 to \(RoomLimits.questions) tables like [questions.cost]")]
        }
        guard questions.flatMap(\.options).count <= RoomLimits.values,
            questions.encoded.count <= RoomLimits.questionBytes
        else { return [PlanFlaw("questions", complaint: "has more than \(RoomLimits.values) options in all")] }
        var flaws: [PlanFlaw?] = [
            questions.map(\.id).repeated.map { PlanFlaw("questions", $0, complaint: "is there twice") }
        ]
        for question in questions {
            let options: String? =
                switch (question.kind, question.options.count) {
                case (.text, 0): isSealed ? nil : "is missing; free text needs answers = \"sealed\""
                case (.text, _): "cannot be combined with free text"
                case (.single, ..<2): "needs at least two options"
                default: question.options.complaint(sizeMax: RoomLimits.label)
                }
            flaws += [
                question.id.nameComplaint.map { PlanFlaw("questions", question.id, complaint: $0) },
                question.text.complaint(sizeMax: RoomLimits.text).map {
                    PlanFlaw("questions", question.id, "text", complaint: $0)
                },
                options.map { PlanFlaw("questions", question.id, "options", complaint: $0) },
            ]
        }
        return flaws.compactMap(\.self)
    }
}

extension [Attribute] {
    package func flaws(in table: String) -> [PlanFlaw] {
        guard count <= RoomLimits.values else { return [PlanFlaw(table, complaint: "has too many attributes")] }
        return [map(\.name).repeated.map { PlanFlaw(table, $0, complaint: "is there twice") }].compactMap(\.self)
            + compactMap { one in
                (one.name.nameComplaint ?? one.values.complaint(sizeMax: RoomLimits.name)).map {
                    PlanFlaw(table, one.name, complaint: $0)
                }
            }
    }
}

extension [String] {
    fileprivate var repeated: String? {
        var seen: Set<String> = []
        return first { !seen.insert($0.folded).inserted }
    }

    fileprivate func complaint(sizeMax: Int) -> String? {
        guard !isEmpty else { return "needs at least one value" }
        return lazy.compactMap { $0.complaint(sizeMax: sizeMax) }.first.map { "has a value that \($0)" }
            ?? repeated.map { "has \"\($0)\" twice" }
    }
}

extension String {
    /// Why this cannot name a room, a profile, an attribute, a question or a table.
    package var nameComplaint: String? {
        let isWord = allSatisfy { $0.isLetter || $0.isNumber || "-_".contains($0) } && !hasPrefix("-")
        return complaint(sizeMax: RoomLimits.name) ?? (isWord ? nil : "must have only letters, digits, - and _")
    }

    func complaint(sizeMax: Int) -> String? {
        if allSatisfy(\.isWhitespace) { return "is missing or empty" }
        if utf8.count > sizeMax { return "is longer than \(sizeMax) bytes" }
        return plain(sizeMax: sizeMax) == self ? nil : "has a line break or another control character"
    }
}
