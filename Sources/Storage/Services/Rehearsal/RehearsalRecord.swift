import QuloudCore
import QuloudCrypto
import QuloudOwner

/// What the rehearsals of one destination have shown.
struct RehearsalRecord: Observation, Equatable {
    static let kind = ObservationKind.rehearsal
    /// Names the record whose pass is the last check of the paper.
    static let phraseSubject = "@phrase"

    struct Pass: Sendable, Equatable {
        var at: Timestamp
        var form: RehearsalForm
        /// It says nothing about another recovery phrase.
        var owner: HeadKey
    }

    struct Problem: Sendable, Equatable {
        var at: Timestamp
        var form: RehearsalForm
        var text: String
        /// What could not be fetched.
        var chunk: ChunkID?
    }

    var pass: Pass?
    /// Only a pass ends it.
    var failure: Problem?
    /// Why the last rehearsal could not run.
    var obstacle: Problem?

    init() {}

    init(from reader: inout WireReader) throws(WireError) {
        if try reader.integer(UInt8.self) == 1 {
            pass = Pass(at: try reader.timestamp(), form: try Self.form(&reader), owner: HeadKey(try reader.bytes32()))
        }
        failure = try Self.problem(&reader)
        obstacle = try Self.problem(&reader)
    }

    func write(to writer: inout WireWriter) {
        writer.put(UInt8(pass == nil ? 0 : 1))
        if let pass {
            writer.put(pass.at)
            writer.put(long: pass.form.rawValue.utf8)
            writer.put(pass.owner.value)
        }
        for problem in [failure, obstacle] {
            writer.put(UInt8(problem == nil ? 0 : 1))
            guard let problem else { continue }
            writer.put(problem.at)
            writer.put(long: problem.form.rawValue.utf8)
            writer.put(long: problem.text.utf8)
            writer.put(problem.chunk?.value ?? Bytes32())
        }
    }

    private static func problem(_ reader: inout WireReader) throws(WireError) -> Problem? {
        guard try reader.integer(UInt8.self) == 1 else { return nil }
        var problem = Problem(at: try reader.timestamp(), form: try form(&reader), text: try reader.longText())
        let chunk = try reader.bytes32()
        problem.chunk = chunk.isZero ? nil : ChunkID(chunk)
        return problem
    }

    private static func form(_ reader: inout WireReader) throws(WireError) -> RehearsalForm {
        guard let form = RehearsalForm(rawValue: try reader.longText()) else { throw .outOfRange("form") }
        return form
    }
}
