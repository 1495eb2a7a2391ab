import QuloudCore
import QuloudRooms
import QuloudSystem

extension RoomError: DetailedError {
    /// What an error in JSON has besides its message.
    package var fields: [JSONValue.Field] {
        [.init("name", .string(name.rawValue)), .init("party", .string(party.rawValue))]
    }
}

extension [Attribute] {
    /// As conditions that all have to hold.
    var conditions: String {
        isEmpty ? "none" : map { "\($0.name) is \($0.values.joined(separator: " or "))" }.joined(separator: "; ")
    }

    fileprivate var assignments: String { map { "\($0.name)=\($0.values.joined())" }.joined(separator: ", ") }
}

extension [ProfileReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("profile", .left), ("version", .right), ("set", .left), ("private", .left), ("public", .left),
        ])
        for one in self {
            table.add([
                one.profile, String(one.version), time.date(one.setAt), one.attributes.assignments,
                one.publicAttributes.assignments,
            ])
        }
        return table.text
    }
}

extension [RoomReport] {
    package var text: String {
        var table = Table([
            ("room", .left), ("id", .left), ("host", .left), ("state", .left), ("you", .left), ("title", .left),
        ])
        for one in self {
            table.add([one.name, shortID(one.room), one.host, one.state, one.roles.joined(separator: ", "), one.title])
        }
        return table.text
    }
}

extension RoomReport {
    /// Who could learn a single answer.
    package var privacy: String {
        isSealed
            ? "\(host) will read each answer, and know whose it is"
            : "only totals are decrypted; \(talliers.joined(separator: " and ")) "
                + "\(talliers.count == 1 ? "alone" : "together") could read single answers"
    }

    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("room", "\(name) (\(shortID(room)))" + (title.isEmpty ? "" : ": \(title)"))
        facts.add("state", state + (state == "draft" ? ", waiting for \(waitingFor.joined(separator: ", "))" : ""))
        facts.add("host", "\(host) (\(organiserWords.joined(separator: " ")))")
        facts.add("answers", privacy)
        facts.add("minimum", HumanText.count(minAnswers, "answer"))
        if let joinUntil { facts.add("join by", time.date(joinUntil)) }
        if let answerUntil { facts.add("answer by", time.date(answerUntil)) }
        if needsPIN { facts.add("PIN", "joining needs the BFV engine") }
        if !filter.isEmpty { facts.add("filter", "\(filter.conditions) (public)") }
        if !attributes.isEmpty || !filter.isEmpty { facts.add("profile", profile) }
        for one in attributes { facts.add("", "\(one.name): \(one.values.joined(separator: ", "))") }
        facts.add("criteria", criteria?.conditions ?? "hidden; those who joined see them once the room is open")
        for (label, names) in [("joined", joined), ("matched", matched), ("answered", answered)] {
            guard let names, !names.isEmpty else { continue }
            facts.add(
                label, "\(names.count): " + names.prefix(20).joined(separator: ", ") + (names.count > 20 ? ", …" : ""))
        }
        if !roles.isEmpty { facts.add("you", roles.joined(separator: ", ")) }
        return facts.text + (next.map { "next: " + SafeText.line($0) } ?? "")
    }

    /// What a respondent reads before it consents.
    package var consentText: String {
        var lines = ["\(host) asks: \(title.isEmpty ? name : title)"]
        if let criteria, !criteria.isEmpty {
            lines += [
                "The criteria are: \(criteria.conditions).",
                "Your profile meets them. If you take part, \(host) and the others who do will learn that.",
            ]
        }
        lines.append("Answers: \(privacy).")
        return lines.map { SafeText.line($0) + "\n" }.joined()
    }

    private var next: String? {
        func command(_ action: String) -> String { "`quloud room \(action) \(Wording.argument(name))`" }
        return switch (state, roles.contains("organiser")) {
        case ("draft", _) where roles.contains("asked to tally"): "to agree to be a tallier, run \(command("tally"))"
        case ("draft", _): "each tallier runs \(command("tally"))"
        case ("enrolling", true): "members run \(command("join")); then run \(command("open"))"
        case ("enrolling", false):
            roles.contains("joined")
                ? "once the room is open, run \(command("answer"))" : "to take part, run \(command("join"))"
        case ("open", true): "those who joined run \(command("answer")); then run \(command("close"))"
        case ("open", false) where roles.contains("joined") || roles.contains("matched"): "run \(command("answer"))"
        case ("closed", false): "the organiser finishes the count with \(command("result"))"
        case ("closed", true), ("counted", true): "run \(command("result"))"
        case ("counted", false) where roles.contains("answered"): "run \(command("result"))"
        case ("open", false): "the organiser closes the room, and the talliers count"
        default: nil
        }
    }
}
