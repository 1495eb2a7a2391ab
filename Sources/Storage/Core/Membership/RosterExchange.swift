import QuloudCrypto

/// Keeps a member's traffic for a roster change independent of the number of members: it names its roster by a hash,
/// and gets a `RosterDelta`. An instance is the broker host's side. Callers on both sides see only whole rosters.
package actor RosterExchange {
    /// About 20 members. Below this, the TLS handshake costs more than the rosters.
    private static let shortRosterMax = 2048
    /// A member that has missed more changes sends and gets a whole roster.
    private static let issuedMax = 64

    /// The rosters that this process has handed out, the newest last.
    private var issued: [(hash: Bytes32, bytes: [UInt8])] = []
    /// To the newest roster, by the hash of an earlier one.
    private var deltas: [Bytes32: [UInt8]] = [:]
    /// Members whose last request had a hash, and which therefore understand a `RosterNotice`.
    private var noticeReaders: Set<NodeID> = []

    package init() {}

    /// The member's side.
    package static func ask(
        _ message: HostMessage, send: @Sendable (HostMessage) async throws -> HostMessage
    ) async throws -> HostMessage {
        guard message.content.count > shortRosterMax else { return try await send(message) }
        var request = message
        (request.content, request.rosterHash) = ([], SHA256.hash(message.content))
        var response = try await send(request)
        if let roster = RosterDelta.apply(response.content, to: message.content) {
            response.content = roster
            return response
        }
        if response.content == message.content { return response }
        // A host that does not know this roster may have lost members, and must see it before its own counts.
        request.content = message.content
        return try await send(request)
    }

    /// - Parameter respond: gets the member's roster, and returns the current one.
    package func answer(
        _ message: HostMessage, from member: NodeID?, respond: @Sendable (HostMessage) async throws -> HostMessage?
    ) async throws -> HostMessage? {
        guard let member else { return try await respond(message) }
        if message.rosterHash != nil {
            noticeReaders.insert(member)
        } else if Self.isRoster(message.content) {
            noticeReaders.remove(member)
        }
        guard let hash = message.rosterHash, message.content.isEmpty else {
            let response = try await respond(message)
            if let response, Self.isRoster(response.content) { remember(response.content) }
            return response
        }
        guard let known = issued.last(where: { $0.hash == hash })?.bytes else { return HostMessage([]) }
        var request = message
        request.content = known
        guard var response = try await respond(request) else { return nil }
        remember(response.content)
        response.content = deltas[hash] ?? RosterDelta.make(from: known, to: response.content)
        deltas[hash] = response.content
        return response
    }

    /// What to push to which members.
    package func pushes(
        of roster: [UInt8], to members: [NodeID], by fabric: Ed25519.KeyPair
    ) -> [(bytes: [UInt8], members: [NodeID])] {
        noticeReaders.formIntersection(members)
        guard !noticeReaders.isEmpty, let notice = RosterNotice(pushed: roster, by: fabric.publicKey) else {
            return [(roster, members)]
        }
        let others = members.filter { !noticeReaders.contains($0) }
        return [(notice.signed(by: fabric), noticeReaders.sorted())] + (others.isEmpty ? [] : [(roster, others)])
    }

    /// Each push makes every member ask. With this pause, a burst of changes causes at most 40 requests a second.
    package static func pause(afterPushTo members: Int) -> Duration { .milliseconds(25) * members }

    private static func isRoster(_ bytes: [UInt8]) -> Bool { (try? WireReader(bytes, expecting: .roster)) != nil }

    private func remember(_ roster: [UInt8]) {
        guard issued.last?.bytes != roster else { return }
        issued.append((SHA256.hash(roster), roster))
        if issued.count > Self.issuedMax { issued.removeFirst() }
        deltas = [:]
    }
}
