import QuloudConfiguration
import QuloudCore
import QuloudRooms
import QuloudServices

/// The file from which `quloud room create` makes a room.
package struct DefinitionFile {
    package static let example = """
        # A room: a survey whose organiser sees neither profiles nor single answers.
        # Create it with: quloud room create FILE --talliers NAME NAME
        # Nothing here can be changed afterwards.

        name = "heating"
        title = "How we heat our homes"

        # The profile that members hand in. They make it with `quloud profile set household ...`.
        profile = "household"

        # With fewer answers than this, the talliers refuse to count.
        min_answers = 5

        # "tallied": only the totals are decrypted.
        # "sealed": you read each answer, free text is allowed, and there are no talliers.
        answers = "tallied"

        # true also asks for a PIN challenge at joining. You and each respondent need `quloud bfv setup`.
        pin = false

        # Optional deadlines, as a date or a time from now. You still open and close the room yourself.
        # join_until = "7d"
        # answer_until = "14d"

        # Optional: what members must declare in public to join, with `quloud profile set --public`.
        [filter]
        # region = ["north", "east"]

        # The private attributes and all their values. A profile has one value of each.
        [attributes]
        age = ["18-29", "30-39", "40-59", "60+"]
        heating = ["gas", "oil", "heat pump", "other"]

        # The target group. It stays hidden until you open the room. An attribute that is left out may have any value.
        [criteria]
        heating = ["gas", "oil"]

        # One table for each question, in order. Only members of the target group see them.
        [questions.switch]
        text = "Will you replace your heating within five years?"
        options = ["yes", "no", "undecided"]

        [questions.obstacles]
        text = "What holds you back?"
        options = ["cost", "noise", "finding an installer"]
        multiple = true

        # With answers = "sealed", a question without options takes free text.
        # [questions.remarks]
        # text = "Is there anything else?"

        """

    private static let keys = [
        "name", "title", "profile", "min_answers", "answers", "pin", "join_until", "answer_until",
    ]
    private static let tables = ["filter", "attributes", "criteria", "questions"]

    private var file: WrittenFile
    private var plan = RoomPlan()
    private let now: Timestamp

    /// Throws all mistakes at once, each with its line.
    package static func plan(in bytes: [UInt8], named name: String, now: Timestamp) throws(Failure) -> RoomPlan {
        var reader = DefinitionFile(file: try WrittenFile(bytes, named: name), now: now)
        for entry in reader.file.entries { reader.read(entry) }
        if reader.plan.terms.profile.isEmpty {
            reader.plan.terms.profile = reader.plan.terms.name.isEmpty ? "-" : reader.plan.terms.name
        }
        for flaw in reader.plan.flaws
        where flaw.path != ["profile"] || reader.file.entries.contains(where: { $0.path == flaw.path }) {
            reader.file.complain(flaw.path, flaw.complaint)
        }
        try reader.file.finish(hint: "compare with `quloud room create --example`")
        return reader.plan
    }

    private mutating func read(_ entry: WrittenFile.Entry) {
        let path = entry.path
        switch (path[0], path.count) {
        case (let key, 1) where Self.keys.contains(key): setting(entry)
        case (let table, 1) where Self.tables.contains(table):
            let example = table == "questions" ? "questions.cost" : table
            if entry.value != .table { file.complain(path, "must be written as a table, such as [\(example)]") }
        case (_, 1): file.complain(ofUnknown: entry, among: Self.keys + Self.tables)
        case ("filter", 2): plan.terms.filter += attribute(entry)
        case ("attributes", 2): plan.terms.schema += attribute(entry)
        case ("criteria", 2): plan.criteria += attribute(entry)
        case ("questions", 2) where entry.value == .table: _ = place(ofQuestion: path[1])
        case ("questions", 3): question(entry)
        default: file.complain(path, "does not belong here")
        }
    }

    private mutating func attribute(_ entry: WrittenFile.Entry) -> [Attribute] {
        file.texts(entry).map { [Attribute(entry.path[1], $0)] } ?? []
    }

    private mutating func setting(_ entry: WrittenFile.Entry) {
        guard entry.path[0] != "pin" else { return plan.terms.needsPIN = file.flag(entry) }
        guard let text = file.text(entry) else { return }
        switch entry.path[0] {
        case "name": plan.terms.name = text
        case "title": plan.terms.title = text
        case "profile": plan.terms.profile = text
        case "min_answers": plan.terms.minimum = Int(text) ?? 0
        case "join_until": plan.terms.joinUntil = deadline(text, entry)
        case "answer_until": plan.terms.answerUntil = deadline(text, entry)
        default:
            plan.terms.isSealed = text.folded == "sealed"
            if !["sealed", "tallied"].contains(text.folded) {
                file.complain(entry.path, "must be \"tallied\" or \"sealed\"")
            }
        }
    }

    /// A date lasts to its end.
    private mutating func deadline(_ text: String, _ entry: WrittenFile.Entry) -> Int? {
        do {
            let span = try WallTime.span(text, now: now, .future)
            let end = span.upperBound.since(span.lowerBound) > .seconds(60) ? span.upperBound : span.lowerBound
            if end > now { return Int(end.milliseconds) }
            file.complain(entry.path, "is in the past")
        } catch {
            file.complain(entry.path, "\"\(text)\" \(error.complaint)")
        }
        return nil
    }

    private mutating func place(ofQuestion id: String) -> Int {
        if let place = plan.questions.firstIndex(where: { $0.id == id }) { return place }
        plan.questions.append(RoomQuestion(id, "", .text))
        return plan.questions.count - 1
    }

    private mutating func question(_ entry: WrittenFile.Entry) {
        let place = place(ofQuestion: entry.path[1])
        switch entry.path[2] {
        case "text": plan.questions[place].text = file.text(entry) ?? ""
        case "multiple": if file.flag(entry) { plan.questions[place].kind = .multiple }
        case "options":
            plan.questions[place].options = file.texts(entry) ?? []
            if plan.questions[place].kind == .text { plan.questions[place].kind = .single }
        default: file.complain(ofUnknown: entry, among: ["text", "options", "multiple"])
        }
    }
}
