import QuloudCore
import QuloudCrypto
import QuloudSharing

package struct RoomReport: Codable, Sendable, Equatable {
    package var room: String
    package var name: String
    package var title: String
    /// "draft", "enrolling", "open", "closed", "counted" or "cancelled".
    package var state: String
    package var createdAt: Int64
    /// The member whose node hosts the room.
    package var host: String
    /// The verification words of the organiser's card.
    package var organiserWords: [String]
    /// The name of the profile that the room asks for.
    package var profile: String
    /// The private attributes, with all their values.
    package var attributes: [Attribute]
    /// The public attributes that a member needs to join.
    package var filter: [Attribute]
    /// Known to the organiser, and to those who joined once the room is open.
    package var criteria: [Attribute]?
    package var joinUntil: Int64?
    package var answerUntil: Int64?
    package var minAnswers: Int
    package var needsPIN: Bool
    /// The organiser reads each answer.
    package var isSealed: Bool
    package var talliers: [String]
    /// The talliers that have not agreed yet.
    package var waitingFor: [String]
    /// This node's parts: "organiser", "tallier", "asked to tally", "joined", "matched" or "answered".
    package var roles: [String] = []
    /// On the host: the members who joined, who matched, and who answered.
    package var joined: [String]?
    package var matched: [String]?
    package var answered: [String]?

    init(_ room: RoomState, at me: Participant) throws(RoomError) {
        guard let known = room.known else { throw RoomError(.hostAway, .host, "the room is unknown") }
        let (terms, proposal) = (known.terms, known.proposal)
        (self.room, name, title, state) = (known.id.hex, terms.name, terms.title, room.phase.name)
        (createdAt, organiserWords) = (proposal.createdAt.milliseconds, proposal.organiser.words)
        host = me.name(of: room.isHosted ? me.node.id : try room.current().host)
        (profile, attributes, filter) = (terms.profile, terms.schema, terms.filter)
        criteria = room.plan?.criteria.value ?? room.seen?.view.criteria?.value
        (joinUntil, answerUntil) = (terms.joinUntil.map(Int64.init), terms.answerUntil.map(Int64.init))
        (minAnswers, needsPIN, isSealed) = (terms.minimum, terms.needsPIN, terms.isSealed)
        // A tallier that has recovered its machine is not the node that the definition names.
        talliers = proposal.talliers.map { node in
            guard me.line.name(of: node) == nil, let card = known.tallyKeys[node]?.card else {
                return me.name(of: node)
            }
            return "\(card.name) (node \(node.short))"
        }
        waitingFor = proposal.talliers.filter { known.tallyKeys[$0] == nil }.map(me.name)
        if room.isHosted { roles.append("organiser") }
        if known.tallyKeys[room.tallying?.key.value.node ?? me.node.id] != nil {
            roles.append("tallier")
        } else if proposal.talliers.contains(me.node.id) {
            roles.append("asked to tally")
        }
        if room.enrolled != nil {
            roles.append(room.receipt != nil ? "answered" : room.questions != nil ? "matched" : "joined")
        }
        guard let seats = room.transcript?.seats.values else { return }
        func names(_ has: (Transcript.Seat) -> Bool) -> [String] {
            seats.filter(has).map { me.name(of: $0.member) }.sorted()
        }
        (joined, matched, answered) = (names { _ in true }, names(\.isMatched), names { $0.ballot != nil })
    }
}
