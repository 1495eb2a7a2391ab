import QuloudCore
import Synchronization

/// For work that can make do with some of the holders: while the broker is away and any holder is linked, requests go
/// to the linked ones, and fail at once for the others. Everything else waits for the broker as usual.
struct BypassFabric: OwnerFabric {
    /// Counts the broadcasts that only linked holders heard. The silence of the others says nothing about them.
    final class Gaps: Sendable {
        private let total = Atomic(0)

        var count: Int { total.load(ordering: .sequentiallyConsistent) }
        fileprivate func add() { total.add(1, ordering: .sequentiallyConsistent) }
    }

    let base: any OwnerFabric
    let patient: any OwnerFabric
    /// For a request while no holder is linked. It waits for a link to return even where `patient` does not wait.
    let relinking: any OwnerFabric
    let links: any DirectLinks
    let time: any TimeSource
    let gaps = Gaps()

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        do throws(FabricError) {
            return try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
        } catch {
            guard error.isOfBroker, await !links.reachesAnyHolder() else { throw error }
            return try await relinking.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        // `accept` takes each node's answer only once, so those from before a failure have to be kept.
        let heard = Gathered<Answer>()
        do throws(FabricError) {
            let answers = try await base.askAll(kind, patience: patience, limit: limit, request: request) { bytes in
                let answer = accept(bytes)
                if let answer { heard.add(answer) }
                return answer
            }
            guard kind == .announce, answers.count < limit else { return answers }
            // A holder that has lost the broker hears only its link.
            let linked = await links.askLinked(
                kind, patience: patience, limit: limit - answers.count, request: request, accept: accept)
            return answers + linked
        } catch {
            guard error.isOfBroker else { throw error }
        }
        let left = limit - heard.all.count
        guard try await isLinkedBeforeBrokerReturns() else {
            let rest = try await patient.askAll(kind, patience: patience, limit: left, request: request, accept: accept)
            return heard.all + rest
        }
        gaps.add()
        let rest = await links.askLinked(kind, patience: patience, limit: left, request: request, accept: accept)
        return heard.all + rest
    }

    /// Throws when patience with the broker is over.
    private func isLinkedBeforeBrokerReturns() async throws(FabricError) -> Bool {
        if await links.reachesAnyHolder() { return true }
        let first = await withTaskGroup(of: Result<Bool, FabricError>.self) { group in
            group.addTask {
                do throws(FabricError) { _ = try await patient.brokerTime() } catch { return .failure(error) }
                return .success(false)
            }
            group.addTask {
                while (try? await time.sleep(for: .seconds(1))) != nil {
                    if await links.reachesAnyHolder() { return .success(true) }
                }
                return .success(false)
            }
            defer { group.cancelAll() }
            return await group.next()
        }
        return try (first ?? .success(false)).get()
    }

    func open(_ mailbox: MailboxID) async throws(FabricError) { try await patient.open(mailbox) }
    func close(_ mailbox: MailboxID) async { await patient.close(mailbox) }
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await patient.free(chunks, in: mailbox) }
    func publish(_ tickets: [Ticket]) async throws(FabricError) { try await patient.publish(tickets) }
    func brokerTime() async throws(FabricError) -> Timestamp { try await patient.brokerTime() }

    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await patient.publish(sealed, as: chunk, in: mailbox)
    }

    func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await patient.has(chunk, in: mailbox)
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await patient.receipts(in: mailbox, limit: limit, wait: wait)
    }

    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await patient.settle(deliveries, settlement)
    }
}
