import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Answers that only the organiser reads. They are padded, so that their size says nothing to readers of the transcript.
package enum SealedAnswers {
    static func size(for questions: [RoomQuestion]) -> Int {
        let longest = questions.map {
            RoomAnswer(
                Array($0.options.indices),
                text: String(repeating: "x", count: $0.kind == .text ? RoomAnswer.textMax : 0))
        }
        return longest.encoded.count + HPKE.overheadCount
    }

    package static func seal(_ answers: [RoomAnswer], to questions: [RoomQuestion], for room: Bytes32, context: [UInt8])
        throws -> [UInt8]
    {
        let plain = answers.encoded
        let padding = max(0, size(for: questions) - HPKE.overheadCount - plain.count)
        return try HPKE.seal(plain + [UInt8](repeating: 0, count: padding), to: X25519.key(of: room), info: context)
    }

    /// nil for a ballot that cannot be opened, or that does not answer the questions. Nobody else can check that.
    package static func open(_ ballot: Ballot, to questions: [RoomQuestion], with room: Ed25519.KeyPair)
        -> [RoomAnswer]?
    {
        guard let plain = try? HPKE.open(ballot.content.bytes, with: X25519.KeyPair(of: room), info: ballot.context)
        else { return nil }
        var reader = WireReader(plain.withUnsafeBytes { Array($0) })
        return (try? [RoomAnswer](from: &reader)).flatMap { questions.accepts($0) ? $0 : nil }
    }
}
