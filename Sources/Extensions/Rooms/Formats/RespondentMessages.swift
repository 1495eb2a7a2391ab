import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A version of a profile, encrypted for one room under a key of the respondent.
package struct Enrolment: Signable {
    package static let domain = "quloud/v1/room_enrolment"

    package var definition: Bytes32
    package var card: ContactCard
    /// The node through which the card joins.
    package var member: NodeID
    /// The public attributes that the filter asks for.
    package var declared: [Attribute]
    package var version: Int
    package var key: Bytes32
    package var profile = Blob([])

    /// The definition covers the room and its schema.
    var context: [UInt8] { proofContext("quloud/v1/room_profile", definition, card.signingKey, version) }

    package func write(to writer: inout WireWriter) {
        writer.put(all: definition, card, member, declared, version, key, profile)
    }
}

extension Enrolment {
    package init(from reader: inout WireReader) throws {
        self.init(
            definition: try reader.value(), card: try reader.value(), member: try reader.value(),
            declared: try reader.value(), version: try reader.value(), key: try reader.value(),
            profile: try reader.value())
    }
}

/// The proof that an enrolled profile has none of the values that the criteria exclude.
package struct Match: Signable {
    package static let domain = "quloud/v1/room_match"

    package var definition: Bytes32
    /// The signing key of the respondent's card.
    package var card: Bytes32
    package var enrolment: Bytes32
    package var proof = Blob([])

    var context: [UInt8] { proofContext("quloud/v1/room_match_proof", definition, card, enrolment) }

    package func write(to writer: inout WireWriter) { writer.put(all: definition, card, enrolment, proof) }
}

extension Match {
    package init(from reader: inout WireReader) throws {
        self.init(
            definition: try reader.value(), card: try reader.value(), enrolment: try reader.value(),
            proof: try reader.value())
    }
}

package struct Ballot: Signable {
    package static let domain = "quloud/v1/room_ballot"

    package var definition: Bytes32
    /// The signing key of the respondent's card.
    package var card: Bytes32
    /// `Choices` under the tally key, or the answers sealed to the room's key.
    package var content = Blob([])

    var context: [UInt8] { proofContext("quloud/v1/room_answers", definition, card) }

    package func write(to writer: inout WireWriter) { writer.put(all: definition, card, content) }
}

extension Ballot {
    package init(from reader: inout WireReader) throws {
        self.init(definition: try reader.value(), card: try reader.value(), content: try reader.value())
    }
}
