import QuloudCore
import QuloudCrypto
import QuloudSharing

/// The public part of what an organiser writes.
package struct RoomTerms: WireValue, Codable {
    package var name = ""
    package var title = ""
    /// The profile that respondents hand in, unless they choose another one.
    package var profile = ""
    /// The private attributes, with all their values.
    package var schema: [Attribute] = []
    /// What a member must declare in public to join.
    package var filter: [Attribute] = []
    /// Milliseconds since 1970-01-01 UTC.
    package var joinUntil: Int?
    package var answerUntil: Int?
    package var minimum = 5
    package var needsPIN = false
    /// The organiser reads each answer.
    package var isSealed = false

    package init() {}

    package func write(to writer: inout WireWriter) {
        writer.put(all: name, title, profile, schema, filter, joinUntil, answerUntil, minimum, needsPIN, isSealed)
    }

    package init(from reader: inout WireReader) throws {
        (name, title, profile) = (try reader.value(), try reader.value(), try reader.value())
        (schema, filter) = (try reader.value(), try reader.value())
        (joinUntil, answerUntil) = (try reader.value() as Int?, try reader.value() as Int?)
        (minimum, needsPIN, isSealed) = (try reader.value(), try reader.value(), try reader.value())
    }
}

/// A room's definition without the talliers' keys, signed with the organiser's card. Its digest is the room's id.
package struct RoomProposal: Signable {
    package static let domain = "quloud/v1/room_proposal"
    private static let version: UInt8 = 1

    package var organiser: ContactCard
    package var createdAt: Timestamp
    package var terms: RoomTerms
    /// Commitments.
    package var criteria: Bytes32
    package var questions: Bytes32
    package var talliers: [NodeID]
    /// The room's own Ed25519 key. It signs all that the host says later, so a room outlives a change of the card.
    package var key: Bytes32

    package func write(to writer: inout WireWriter) {
        writer.put(code: Self.version, organiser, createdAt, terms, criteria, questions, talliers, key)
    }
}

extension RoomProposal {
    package init(from reader: inout WireReader) throws {
        try reader.version(Self.version)
        self.init(
            organiser: try reader.value(), createdAt: try reader.value(), terms: try reader.value(),
            criteria: try reader.value(), questions: try reader.value(), talliers: try reader.value(),
            key: try reader.value())
    }
}
