import QuloudCore
import QuloudCrypto
import QuloudSharing

/// One entry of a room's transcript.
package enum RoomRecord: WireValue {
    case proposal(Signed<RoomProposal>)
    case tallyKey(Signed<TallyKey>)
    case phase(Signed<PhaseStatement>)
    case enrolment(Signed<Enrolment>)
    /// Follows the statement that opens the room.
    case reveal(criteria: Salted<[Attribute]>, questions: Salted<[RoomQuestion]>)
    case match(Signed<Match>)
    case ballot(Signed<Ballot>)
    case share(TallyShare)

    package func write(to writer: inout WireWriter) {
        switch self {
        case .proposal(let proposal): writer.put(code: 0, proposal)
        case .tallyKey(let key): writer.put(code: 1, key)
        case .phase(let statement): writer.put(code: 2, statement)
        case .enrolment(let enrolment): writer.put(code: 3, enrolment)
        case .reveal(let criteria, let questions): writer.put(code: 4, criteria, questions)
        case .match(let match): writer.put(code: 5, match)
        case .ballot(let ballot): writer.put(code: 6, ballot)
        case .share(let share): writer.put(code: 7, share)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .proposal(try reader.value())
        case 1: self = .tallyKey(try reader.value())
        case 2: self = .phase(try reader.value())
        case 3: self = .enrolment(try reader.value())
        case 4: self = .reveal(criteria: try reader.value(), questions: try reader.value())
        case 5: self = .match(try reader.value())
        case 6: self = .ballot(try reader.value())
        case 7: self = .share(try reader.value())
        case let code: throw WireError.newerVersion(code)
        }
    }

    /// The hash chain with this record at its end. It begins with 32 zero bytes.
    package func head(after previous: Bytes32) -> Bytes32 {
        SHA256.hash(parts: "quloud/v1/room_chain", previous, digest)
    }
}

/// Some records of a transcript, in order.
package struct TranscriptPage: WireValue {
    package var records: [RoomRecord]
    /// Where the next page begins; nil after the last one.
    package var next: Int?

    package init(_ records: [RoomRecord], next: Int?) { (self.records, self.next) = (records, next) }
    package func write(to writer: inout WireWriter) { writer.put(all: records, next) }

    package init(from reader: inout WireReader) throws {
        (records, next) = (try reader.value(), try reader.value() as Int?)
    }
}
