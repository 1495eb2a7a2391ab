import QuloudCore
import QuloudCrypto
import QuloudRuntime
import Synchronization

/// Notices another process that works with this node's key, on whatever machine: the two would answer for each other, and
/// owners would see a node that has a chunk and has not.
///
/// Each process listens on its own node's address and asks there who else does. An answer counts only if it is signed with the
/// node's key for this question, so nobody else can stop a node, and a process that is dead stops nobody.
package final class Presence: Sendable {
    private struct State {
        var since: Timestamp?
        /// Somebody else asked.
        var wasAsked = false
        var isNoted = false
    }
    /// How long to wait for the other's answer before serving; later looks are more patient.
    package static let patience: Duration = .milliseconds(400)
    /// Pauses between looks; the last one for ever.
    private static let pauses: [Duration] = [.seconds(2), .seconds(5), .seconds(15), .seconds(60), .seconds(300)]

    private let context: HolderContext
    private let incarnation: Bytes32
    private let state = Mutex(State())

    package init(_ context: HolderContext) {
        self.context = context
        incarnation = SHA256.hash(context.entropy.bytes(32))
    }

    private var claim: PresenceClaim {
        PresenceClaim(node: context.keys.id, incarnation: incarnation, since: state.withLock(\.since))
    }

    /// True once nobody else was found.
    package var serves: Bool { state.withLock { $0.since != nil } }

    /// What whoever asks who serves as this node is told.
    package func answer(_ question: Question) throws(MessageError) -> [UInt8] {
        let request = try OpenRequest.parse(question.request, as: .presenceRequest)
        // No times: two machines with one key may differ in them, and an answer is good for one question only.
        guard request.context.node == context.keys.id, request.context.returnAddress == question.returnAddress,
            let asker = Bytes32(request.body)
        else { throw .misdirected }
        if asker != incarnation { state.withLock { $0.wasAsked = true } }
        return claim.signed(by: context.keys.identity, request: SHA256.hash(question.request))
    }

    /// Looks for others. `nil` when there is none that this process has to give way to; from then on it serves.
    package func enter() async -> PresenceClaim? {
        if let other = await look(patience: Self.patience) { return other }
        state.withLock { $0.since = context.time.now }
        return nil
    }

    /// Looks again and again, and returns the other to give way to; `nil` when cancelled.
    package func watch() async -> PresenceClaim? {
        for round in 0... {
            await pause(Self.pauses[min(round, Self.pauses.count - 1)])
            guard !Task.isCancelled else { return nil }
            if let other = await look(patience: .seconds(3)) { return other }
        }
        return nil
    }

    /// Shorter when somebody else asked: that is news.
    private func pause(_ pause: Duration) async {
        let end = context.time.uptime + pause
        while context.time.uptime < end, !Task.isCancelled {
            try? await context.time.sleep(for: min(.seconds(2), end - context.time.uptime))
            let wasAsked = state.withLock { state in
                defer { state.wasAsked = false }
                return state.wasAsked
            }
            if wasAsked { return }
        }
    }

    private func look(patience: Duration) async -> PresenceClaim? {
        let sent = SentRequest(clock: context.time, entropy: context.entropy)
        let node = context.keys.id
        let found: PresenceClaim?
        do throws(FabricError) {
            found = try await context.fabric.call(node, patience: patience) { [incarnation] address in
                sent.make(
                    { OpenRequest(.presenceRequest, context: $0, body: incarnation.bytes).encoded }, for: node,
                    at: address)
            } accept: { [incarnation] answer in
                guard let claim = try? PresenceClaim.verified(answer, from: node, request: sent.hash),
                    claim.incarnation != incarnation
                else { return nil }
                return claim
            }
        } catch {
            if error.kind == .denied { once("cannot check whether another process runs as this node: \(error)") }
            return nil
        }
        guard let found else { return nil }
        if PresenceRule.yields(claim, to: found) { return found }
        once("another process is running with this node's key, and must stop")
        return nil
    }

    private func once(_ text: String) {
        let isFirst = state.withLock { state in
            defer { state.isNoted = true }
            return !state.isNoted
        }
        if isFirst { context.note(Note(.nodeTwin, subject: "node \(context.keys.id.short)", text)) }
    }
}
