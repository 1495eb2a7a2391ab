import QuloudCore
import QuloudCrypto
import QuloudSharing

/// One entry of a node's log of a room. A node may be the host, a tallier and a respondent at once.
package enum RoomEntry: WireValue {
    // Of the host.
    /// The seed of the room's key, and what the definition commits to.
    case plan(seed: Blob, criteria: Salted<[Attribute]>, questions: Salted<[RoomQuestion]>)
    case record(RoomRecord)
    // Of talliers and respondents.
    case seen(RoomView)
    // Of a tallier.
    case agreed(secret: Blob, Signed<TallyKey>)
    case decrypted(closing: Bytes32, TallyShare)
    // Of a respondent. Each message is logged before it is sent.
    case enrolled(secret: Blob, chosen: [[Int]], Signed<Enrolment>)
    case matched(Salted<[RoomQuestion]>)
    case draft([RoomAnswer?])
    case ballot([RoomAnswer], Signed<Ballot>)
    case receipt(Signed<BallotReceipt>)

    /// What `quloud log query` shows of it.
    var kind: String {
        switch self {
        case .plan: "plan"
        case .record(.proposal): "definition"
        case .record(.tallyKey), .agreed: "tally_key"
        case .record(.phase(let statement)): statement.value.phase.name
        case .record(.enrolment), .enrolled: "profile"
        case .record(.reveal): "criteria"
        case .record(.match), .matched: "match"
        case .record(.ballot), .ballot: "ballot"
        case .record(.share), .decrypted: "decryption"
        case .seen: "state"
        case .draft: "draft"
        case .receipt: "receipt"
        }
    }

    package func write(to writer: inout WireWriter) {
        switch self {
        case .plan(let seed, let criteria, let questions): writer.put(code: 0, seed, criteria, questions)
        case .record(let record): writer.put(code: 1, record)
        case .seen(let view): writer.put(code: 2, view)
        case .agreed(let secret, let key): writer.put(code: 3, secret, key)
        case .decrypted(let closing, let share): writer.put(code: 4, closing, share)
        case .enrolled(let secret, let chosen, let enrolment): writer.put(code: 5, secret, chosen, enrolment)
        case .matched(let questions): writer.put(code: 6, questions)
        case .draft(let answers): writer.put(code: 7, answers)
        case .ballot(let answers, let ballot): writer.put(code: 8, answers, ballot)
        case .receipt(let receipt): writer.put(code: 9, receipt)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .plan(seed: try reader.value(), criteria: try reader.value(), questions: try reader.value())
        case 1: self = .record(try reader.value())
        case 2: self = .seen(try reader.value())
        case 3: self = .agreed(secret: try reader.value(), try reader.value())
        case 4: self = .decrypted(closing: try reader.value(), try reader.value())
        case 5: self = .enrolled(secret: try reader.value(), chosen: try reader.value(), try reader.value())
        case 6: self = .matched(try reader.value())
        case 7: self = .draft(try reader.value())
        case 8: self = .ballot(try reader.value(), try reader.value())
        case 9: self = .receipt(try reader.value())
        case let code: throw WireError.newerVersion(code)
        }
    }
}
