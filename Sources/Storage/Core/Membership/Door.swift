import QuloudCrypto
import Synchronization

/// An invitation that was given.
package struct Invitation: Sendable, Equatable {
    package let code: InviteCode
    /// What whoever comes with it will be called.
    package let name: String
    package let expires: Timestamp
    /// The member whose place the guest takes.
    package let replaces: NodeID?
    /// The guest's quota on the broker host; nil for the default.
    package let quotaBytes: Int64?

    package init(code: InviteCode, name: String, expires: Timestamp, replaces: NodeID? = nil, quotaBytes: Int64? = nil)
    {
        self.quotaBytes = quotaBytes
        (self.code, self.name, self.expires, self.replaces) = (code, name, expires, replaces)
    }
}

/// Where guests come in: checks who knows the code of an open invitation. It lets nobody in by itself.
///
/// A spoken code is worth one guess: the first wrong one voids it, however many visits are under way.
package final class Door: Sendable {
    package enum Outcome: Sendable {
        case reply([UInt8])
        /// Knows the code: to be admitted, and answered with `reply(welcome:to:)`.
        case guest(GuestCard, Invitation, visit: [UInt8])
        /// Somebody tried a wrong code, and the invitation is void.
        case guessed(Invitation, reply: [UInt8])
    }

    private struct Visit {
        let invitation: Invitation
        let keys: VisitKeys
        /// Sent again to a guest that did not get it.
        var welcome: [UInt8]?
    }
    private struct State {
        var invitations: [UInt16: Invitation] = [:]
        var visits: [[UInt8]: Visit] = [:]
        /// The oldest first.
        var order: [[UInt8]] = []
    }
    private let state: Mutex<State>
    private let channel: JoinChannel
    /// More at a time are not waited for.
    private static let visitsMax = 64

    package init(_ invitations: [Invitation], over channel: JoinChannel) {
        self.channel = channel
        state = Mutex(
            State(invitations: Dictionary(invitations.map { ($0.code.number, $0) }, uniquingKeysWith: { $1 })))
    }

    package var invitations: [Invitation] {
        state.withLock { $0.invitations.values.sorted { $0.code.number < $1.code.number } }
    }

    package func open(_ invitation: Invitation) {
        state.withLock { $0.invitations[invitation.code.number] = invitation }
    }

    /// Forgets what has ended, and whatever is named.
    package func close(_ number: UInt16? = nil, now: Timestamp) {
        state.withLock { state in
            if let number { state.invitations[number] = nil }
            state.invitations = state.invitations.filter { $0.value.expires > now }
        }
    }

    /// - Throws: for what is no message of a guest.
    package func answer(_ message: [UInt8], now: Timestamp) throws(MessageError) -> Outcome {
        close(now: now)
        do {
            if let hello = try? JoinHello(message) { return .reply(try begin(hello)) }
            var reader = try WireReader(message, expecting: .joinCard)
            let visit = try reader.raw(JoinHello.visitCount)
            let sealed = try reader.long(limit: 4096)
            try reader.finish()
            return admit(visit, sealed)
        } catch { throw MessageError(error) }
    }

    /// The answer to a guest that was admitted: it has used the invitation up.
    package func reply(_ welcome: Welcome, to visit: [UInt8]) throws(CryptoError) -> [UInt8] {
        guard let keys = state.withLock({ $0.visits[visit]?.keys }) else { return JoinRefusal.notInvited.encoded }
        var writer = WireWriter(.joinWelcome, capacity: 512)
        writer.put(long: try keys.seal(welcome))
        let reply = writer.bytes
        state.withLock { $0.visits[visit]?.welcome = reply }
        return reply
    }

    private func begin(_ hello: JoinHello) throws -> [UInt8] {
        guard let invitation = state.withLock({ $0.invitations[hello.invitation] }) else {
            return JoinRefusal.notInvited.encoded
        }
        let exchange = try CPace(secret: invitation.code.secret, channel: channel.bytes, session: hello.visit)
        let key = try exchange.key(asResponderTo: CPace.Message(share: hello.share))
        let visit = Visit(invitation: invitation, keys: VisitKeys(key, hello, host: exchange.message.share))
        state.withLock { state in
            // Nobody takes over the visit of somebody else.
            guard state.visits[hello.visit] == nil else { return }
            state.visits[hello.visit] = visit
            state.order.append(hello.visit)
            if state.order.count > Self.visitsMax { state.visits[state.order.removeFirst()] = nil }
        }
        var writer = WireWriter(.joinShare, capacity: 64)
        writer.put(exchange.message.share)
        return writer.bytes
    }

    private func admit(_ visit: [UInt8], _ sealed: [UInt8]) -> Outcome {
        guard let known = state.withLock({ $0.visits[visit] }) else { return .reply(JoinRefusal.notInvited.encoded) }
        if let welcome = known.welcome, (try? known.keys.card(sealed)) != nil { return .reply(welcome) }
        let invitation = known.invitation
        // Checked and used up in one step: of two that come at once, one is let in.
        let card = try? known.keys.card(sealed)
        return state.withLock { state in
            guard state.invitations[invitation.code.number] == invitation else {
                return .reply(JoinRefusal.notInvited.encoded)
            }
            if let card {
                state.invitations[invitation.code.number] = nil
                return .guest(card, invitation, visit: visit)
            }
            state.visits[visit] = nil
            guard !invitation.code.isTicket else { return .reply(JoinRefusal.wrongCode.encoded) }
            state.invitations[invitation.code.number] = nil
            return .guessed(invitation, reply: JoinRefusal.wrongCode.encoded)
        }
    }
}
