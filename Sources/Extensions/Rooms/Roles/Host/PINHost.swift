import QuloudCore
import QuloudCrypto
import QuloudSharing

/// The host's side of one card's PIN challenge.
struct PINHost: Sendable {
    struct Session: Sendable {
        let key: Blob
        let pin: Int
        let challenge: PINChallenge
        /// The digest of the encrypted PIN, and the respondent's commitment. Each is taken once.
        var encrypted: Bytes32?
        var commitment: Bytes32?
    }

    private let me: Participant
    private let id: Bytes32
    private let card: Bytes32
    private let member: NodeID

    init(_ me: Participant, room: Bytes32, card: Bytes32, member: NodeID) {
        (self.me, id, self.card, self.member) = (me, SHA256.hash(parts: room, card), card, member)
    }

    func reply(to step: PINStep) async throws -> any WireValue {
        switch step {
        case .begin(let published, let engine):
            try RoomError.require(
                published.isSigned(by: card), .signatureInvalid, .respondent, "the key is not signed with the card")
            try await me.bfv.require(engine)
            let session = Session(
                key: published.value.key, pin: RandomSource.bytes(2).reduce(0) { $0 << 8 | Int($1) },
                challenge: PINChallenge(seed: RandomSource.bytes32()))
            try me.memory.challenges.change(id, of: member, now: me.time.uptime) { $0 = session }
            return PINOffer(pin: session.pin, commitment: session.challenge.commitment)
        case .encrypted(let pin):
            let session = try settle(\.encrypted, as: pin.digest)
            return try await me.bfv.challenge(session.challenge, on: pin, under: session.key)
        case .commit(let commitment): return try settle(\.commitment, as: commitment).challenge.seed
        }
    }

    /// Throws unless the respondent committed to the right value before it knew the seed.
    func admit(_ opening: Salted<[Int]>?) throws(RoomError) {
        let session = try me.memory.challenges.change(id, of: member, now: me.time.uptime) { $0 }
        guard let session else { throw Self.unknown }
        try RoomError.require(
            opening != nil && opening?.commitment == session.commitment
                && opening?.value == session.challenge.expected(for: session.pin), .pinWrong, .respondent,
            "the answer to the PIN challenge is wrong")
    }

    private static let unknown = RoomError(.wrongState, .nobody, "the PIN challenge has ended, and has to begin again")

    private func settle(_ field: WritableKeyPath<Session, Bytes32?>, as value: Bytes32) throws(RoomError) -> Session {
        try me.memory.challenges.change(id, of: member, now: me.time.uptime) { kept throws(RoomError) in
            guard var session = kept, session[keyPath: field] ?? value == value else { throw Self.unknown }
            session[keyPath: field] = value
            kept = session
            return session
        }
    }
}
