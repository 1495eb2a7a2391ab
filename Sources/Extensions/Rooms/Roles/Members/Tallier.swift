import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Holds a part of a room's key, and uses it on one set of ballots only.
package struct Tallier: Sendable {
    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    package func agree(to found: RoomState) async throws -> RoomState {
        let (finder, own) = (RoomFinder(me), me.node.id)
        try RoomError.require(
            found.tallying != nil || found.known?.proposal.talliers.contains(own) == true, .notCandidate, .local,
            "the organiser has not named this node as a tallier")
        let room = try await finder.refresh(found, logs: true).current()
        let id = room.founding.id
        let state = try await me.book.change(id) { state in
            guard state.tallying == nil else { return [] }
            try room.phase.require(.draft, "become a tallier", in: room.founding.terms.name)
            let secret = try Scalar(
                reducing64: KDF.derive(from: me.secret, purpose: "tally-key", context: id.bytes, count: 64))
            let key = try TallyKey(room: id, node: own, card: me.card, secret: secret, hedge: RandomSource.bytes(32))
            return [.agreed(secret: secret.secret.logged, Signed(key, by: me.node))]
        }
        guard let key = state.tallying?.key else { return state }
        try await me.tryUpload(RoomBook.log(of: id))
        return try await finder.note(finder.ask(room, .tallyKey(key)), of: id, at: room.host)
    }

    /// Two decryptions of different sets would reveal their difference, which can be a single ballot.
    func decrypt(_ closing: Signed<PhaseStatement>, _ host: Signed<HostClaim>) async throws -> TallyShare {
        let (id, set) = (closing.value.room, closing.value.digest)
        guard var state = try await me.book.state(of: id), let (secret, own) = state.tallying,
            let key = state.known?.proposal.key
        else { throw RoomError(.notCandidate, .local, "it is not a tallier of this room") }
        try RoomError.require(
            closing.isSigned(by: key) && host.isSigned(by: key) && host.value.room == id, .signatureInvalid, .host,
            "the request to decrypt is not signed with the room's key")
        if state.decrypted == nil {
            let transcript = try await RoomFinder(me).transcript(of: id, at: host.value.node, until: .closed)
            try RoomError.require(
                transcript.closing == set && transcript.tallyKeys[own.value.node] == own.value, .definitionChanged,
                .host,
                "the transcript is not the one that the host wants decrypted")
            let share = TallyShare(
                of: transcript.totals, closing: set, by: own.value, secret: secret, hedge: RandomSource.bytes(32))
            state = try await me.book.change(id) { $0.decrypted == nil ? [.decrypted(closing: set, share)] : [] }
        }
        guard let decrypted = state.decrypted, decrypted.closing == set else {
            throw RoomError(.wrongState, .host, "it has already decrypted another set of ballots for this room")
        }
        try await me.tryUpload(RoomBook.log(of: id))
        return decrypted.share
    }
}
