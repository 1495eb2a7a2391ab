import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What one node asks of another. Each step is safe to repeat.
package protocol Step: WireValue {
    static var kind: QuestionKind { get }
}

package enum RoomStep: Step {
    package static let kind = QuestionKind.room

    /// Answered with the `RoomView` of each room that is not over.
    case list
    /// Answered with a `RoomView`, as are `tallyKey` and `join`.
    case state(room: Bytes32)
    case tallyKey(Signed<TallyKey>)
    case pin(room: Bytes32, PINStep)
    /// `pin` opens the commitment of the PIN challenge.
    case join(room: Bytes32, Signed<Enrolment>, pin: Salted<[Int]>?)
    /// Answered with the salted questions.
    case match(room: Bytes32, Signed<Match>)
    /// Answered with a signed `BallotReceipt`.
    case ballot(room: Bytes32, Signed<Ballot>)
    /// Answered with a `TranscriptPage`.
    case transcript(room: Bytes32, from: Int)
    /// From the host to a tallier. Answered with a `TallyShare`.
    case decrypt(Signed<PhaseStatement>, Signed<HostClaim>)

    package func write(to writer: inout WireWriter) {
        switch self {
        case .list: writer.put(code: 0)
        case .state(let room): writer.put(code: 1, room)
        case .tallyKey(let key): writer.put(code: 2, key)
        case .pin(let room, let step): writer.put(code: 3, room, step)
        case .join(let room, let enrolment, let pin): writer.put(code: 4, room, enrolment, pin)
        case .match(let room, let match): writer.put(code: 5, room, match)
        case .ballot(let room, let ballot): writer.put(code: 6, room, ballot)
        case .transcript(let room, let start): writer.put(code: 7, room, start)
        case .decrypt(let closing, let host): writer.put(code: 8, closing, host)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .list
        case 1: self = .state(room: try reader.value())
        case 2: self = .tallyKey(try reader.value())
        case 3: self = .pin(room: try reader.value(), try reader.value())
        case 4: self = .join(room: try reader.value(), try reader.value(), pin: try reader.value() as Salted<[Int]>?)
        case 5: self = .match(room: try reader.value(), try reader.value())
        case 6: self = .ballot(room: try reader.value(), try reader.value())
        case 7: self = .transcript(room: try reader.value(), from: try reader.value())
        case 8: self = .decrypt(try reader.value(), try reader.value())
        case let code: throw WireError.newerVersion(code)
        }
    }
}

/// The respondent's side of the PIN challenge.
package enum PINStep: WireValue {
    /// Answered with a `PINOffer`. `engine` is the digest of the engine's self-test.
    case begin(Signed<PublishedKey>, engine: Bytes32)
    /// Answered with the challenge's ciphertext.
    case encrypted(Blob)
    /// Answered with the host's seed.
    case commit(Bytes32)

    package func write(to writer: inout WireWriter) {
        switch self {
        case .begin(let key, let engine): writer.put(code: 0, key, engine)
        case .encrypted(let pin): writer.put(code: 1, pin)
        case .commit(let commitment): writer.put(code: 2, commitment)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .begin(try reader.value(), engine: try reader.value())
        case 1: self = .encrypted(try reader.value())
        case 2: self = .commit(try reader.value())
        case let code: throw WireError.newerVersion(code)
        }
    }
}

/// What an owner asks of an evaluator. `query` is a random id.
package enum TableStep: Step {
    package static let kind = QuestionKind.table
    package static let categoriesMax = 16

    /// Begins a query of the table that the code opens. Without a code, it only asks whether the node would.
    case offer(query: Bytes32, engine: Bytes32, code: Blob?)
    /// The query's ciphertext for one category.
    case query(query: Bytes32, category: Int, Blob)
    /// Answered with one ciphertext. The relinearisation keys and the block are ranges of the shared file.
    case result(query: Bytes32, keys: ByteRange, block: ByteRange)
    case drop(query: Bytes32)

    package func write(to writer: inout WireWriter) {
        switch self {
        case .offer(let query, let engine, let code): writer.put(code: 0, query, engine, code)
        case .query(let query, let category, let part): writer.put(code: 1, query, category, part)
        case .result(let query, let keys, let block): writer.put(code: 2, query, keys, block)
        case .drop(let query): writer.put(code: 3, query)
        }
    }

    package init(from reader: inout WireReader) throws {
        let (code, query): (UInt8, Bytes32) = (try reader.integer(), try reader.value())
        switch code {
        case 0: self = .offer(query: query, engine: try reader.value(), code: try reader.value() as Blob?)
        case 1:
            self = .query(query: query, category: try reader.number(in: 0...Self.categoriesMax - 1), try reader.value())
        case 2: self = .result(query: query, keys: try reader.value(), block: try reader.value())
        case 3: self = .drop(query: query)
        default: throw WireError.newerVersion(code)
        }
    }
}

package struct ByteRange: WireValue {
    package let offset: Int
    package let count: Int

    package init(offset: Int, count: Int) { (self.offset, self.count) = (offset, count) }
    package func write(to writer: inout WireWriter) { writer.put(all: offset, count) }

    package init(from reader: inout WireReader) throws {
        (offset, count) = (try reader.value(), try reader.number(in: 0...8 << 20))
    }
}
