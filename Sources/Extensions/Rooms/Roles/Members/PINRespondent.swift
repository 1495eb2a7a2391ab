import QuloudCrypto
import QuloudSharing

/// The respondent's side of the PIN challenge.
///
/// The decryption of a crafted ciphertext is the secret key. So the host gets only a commitment, until its ciphertext
/// has been computed again from its seed and found equal.
struct PINRespondent: Sendable {
    private let me: Participant

    init(_ me: Participant) { self.me = me }

    /// Returns the opening of the commitment.
    func respond(in room: SeenRoom) async throws -> Salted<[Int]> {
        let (finder, id) = (RoomFinder(me), room.founding.id)
        let engine = try await me.bfv.selfTest().digest
        let keys = try await KeyKeeper(me).keys(.pin)
        let published = Signed(PublishedKey(key: keys.key, sample: keys.sample), by: me.keys)
        let offer: PINOffer = try await finder.ask(room, .pin(room: id, .begin(published, engine: engine)))
        let pin = try await me.bfv.encrypt([Array(repeating: offer.pin, count: PINChallenge.slotCount)], with: keys)[0]
        let received: Blob = try await finder.ask(room, .pin(room: id, .encrypted(pin)))
        // A failure to decrypt depends on the secret key too, so it gets a commitment like any value.
        let plain = try? await me.bfv.decrypt([received], with: keys).first
        let slots = plain?.slots ?? Array(repeating: 0, count: PINChallenge.slotCount)
        let opening = Salted(Array(slots.prefix(PINChallenge.slotCount)), salt: RandomSource.bytes32())
        let challenge = PINChallenge(seed: try await finder.ask(room, .pin(room: id, .commit(opening.commitment))))
        guard challenge.commitment == offer.commitment,
            try await me.bfv.challenge(challenge, on: pin, under: keys.key) == received
        else { throw RoomError(.challengeDishonest, .host, "the host's challenge is not the one that its seed gives") }
        try RoomError.require(plain != nil, .engineFailed, .local, "the BFV engine could not decrypt the challenge")
        return opening
    }
}
