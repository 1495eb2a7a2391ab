import QuloudCore
import QuloudSharing

package struct RoomQuestion: WireValue, Codable {
    package enum Kind: String, Codable, Sendable {
        /// Exactly one option.
        case single
        /// Any number of options.
        case multiple
        /// Free text, in a room with sealed answers.
        case text
    }

    package var id: String
    package var text: String
    package var kind: Kind
    package var options: [String]

    package init(_ id: String, _ text: String, _ kind: Kind, _ options: [String] = []) {
        (self.id, self.text, self.kind, self.options) = (id, text, kind, options)
    }

    package func write(to writer: inout WireWriter) { writer.put(all: id, text, kind.rawValue, options) }

    package init(from reader: inout WireReader) throws {
        let (id, text): (String, String) = (try reader.value(), try reader.value())
        guard let kind = Kind(rawValue: try reader.value()) else { throw WireError.unknownFormat }
        self.init(id, text, kind, try reader.value())
    }
}

/// The answer to one question.
package struct RoomAnswer: WireValue, Codable {
    package static let textMax = 2000

    /// Positions of options, rising.
    package var choices: [Int]
    package var text: String

    package init(_ choices: [Int] = [], text: String = "") { (self.choices, self.text) = (choices, text) }
    package func write(to writer: inout WireWriter) { writer.put(all: choices, text) }
    package init(from reader: inout WireReader) throws { (choices, text) = (try reader.value(), try reader.value()) }
}

extension RoomQuestion {
    /// Why this is no answer to the question; nil if it is one.
    package func complaint(about answer: RoomAnswer) -> String? {
        guard answer.choices.allSatisfy(options.indices.contains), answer.choices == Set(answer.choices).sorted(),
            kind == .text || answer.text.isEmpty
        else { return "is not one of the options" }
        if kind == .single, answer.choices.count != 1 { return "needs exactly one option" }
        return answer.text.utf8.count > RoomAnswer.textMax ? "is longer than \(RoomAnswer.textMax) bytes" : nil
    }
}

extension [RoomQuestion] {
    func accepts(_ answers: [RoomAnswer]) -> Bool {
        count == answers.count && zip(self, answers).allSatisfy { $0.complaint(about: $1) == nil }
    }
}
