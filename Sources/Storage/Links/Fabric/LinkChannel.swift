import QuloudCore
import QuloudRuntime
import Synchronization

/// Reaches holders over a link where there is one, and through the broker otherwise or when the link fails.
///
/// A chunk on offer stays in memory. It goes to the broker only with a ticket whose holder cannot fetch it over a link.
/// Tickets and receipts always go through the broker.
package final class LinkChannel: HolderChannel {
    let relay: BrokerChannel
    let links: PeerLinks
    let offers = ChunkOffers()

    package init(_ relay: BrokerChannel, links: PeerLinks) {
        (self.relay, self.links) = (relay, links)
        let supplier = PeerLinks.Supplier(
            supply: { [self] in await supply($1, $2, on: $0) }, stream: { [self] in await stream($1, $2, on: $0) },
            lost: { [offers] in offers.interrupt($0) }, hasBacklog: { [offers] in offers.hasBacklog })
        links.state.withLock { $0.supplier = supplier }
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        var hadLink = false
        func direct(_ waiting: PeerLinks.Waiting) async throws(FabricError) -> Answer? {
            guard let session = await links.session(with: node, for: kind, waiting: waiting) else { return nil }
            hadLink = true
            let question = LinkMessage.question(kind, request(.link(of: links.node)))
            let response: LinkSession.Response?
            do throws(LinkError) { response = try await session.request(question, timeout: timeout) } catch {
                guard !Task.isCancelled else { throw FabricError(.failed, "cancelled") }
                return nil
            }
            if case .answer(let bytes) = response?.message, let answer = bytes.withUnsafeBytes(accept) { return answer }
            let reason = response == nil ? "no response within \(timeout)" : "its response is not valid"
            throw FabricError(.timeout, "\(kind.rawValue) request to node \(node.short) failed: \(reason)")
        }
        // Only chunks are worth waiting for a link.
        if let answer = try await direct(kind == .retrieve ? .ifPromising : .never) { return answer }
        // A restore that comes back to this holder has found no other, and should wait for it.
        let isGone = kind == .retrieve && !hadLink ? false : await links.isGone(node)
        do throws(FabricError) {
            let answer = try await relay.ask(
                node, kind, timeout: isGone ? min(timeout, .milliseconds(300)) : timeout, request: request,
                accept: accept)
            links.noteAlive(node)
            return answer
        } catch {
            if isGone, error.kind == .timeout {
                throw FabricError(.nobody, "\(kind.rawValue) request to node \(node.short) failed: the node is offline")
            }
            // A holder that has lost the broker is "nobody" there, and may be linked by now.
            guard error.isOfBroker || error.kind == .nobody,
                let answer = try await direct(error.isOfBroker && !isGone ? .once : .never)
            else { throw error }
            return answer
        }
    }
}

extension LinkChannel: DirectLinks {
    package var isUploading: Bool { offers.isUploading }
    package var interruptions: Int { offers.interruptions }

    package func isLinked(_ node: NodeID) -> Bool { links.holderSession(node) != nil }

    /// A broker that meters the relay runs on this machine, so the way to it is local too.
    package func isLocal(_ node: NodeID) -> Bool {
        links.holderSession(node)?.isLocal ?? (links.settings.relayLimits() != nil)
    }

    package func isAbsent(_ node: NodeID) -> Bool { links.isAbsent(node) }

    package func isGone(_ node: NodeID) async -> Bool { await links.isGone(node) }

    package func reachesAnyHolder() async -> Bool { await links.reachesAnyHolder() }

    package func askLinked<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async -> [Answer] {
        let question = LinkMessage.question(kind, request(.link(of: links.node)))
        return await withTaskGroup(of: LinkSession.Response?.self) { group in
            for session in links.holderSessions {
                group.addTask { try? await session.request(question, timeout: patience) }
            }
            var answers: [Answer] = []
            while answers.count < limit, let response = await group.next() {
                if case .answer(let bytes) = response?.message, let answer = accept(bytes) { answers.append(answer) }
            }
            group.cancelAll()
            return answers
        }
    }
}
