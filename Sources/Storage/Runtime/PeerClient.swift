import QuloudCore
import QuloudCrypto
import Synchronization

/// Sends requests to peers. Each gets a fresh context, and its answers are checked against its hash.
package struct PeerClient: Sendable {
    package typealias Request = @Sendable (RequestContext) throws -> [UInt8]

    private let fabric: any Asking
    private let clock: any TimeSource
    private let entropy: any Entropy

    /// - Parameter clock: stamps the requests.
    package init(_ fabric: any Asking, clock: any TimeSource, entropy: any Entropy) {
        self.fabric = fabric
        self.clock = clock
        self.entropy = entropy
    }

    /// - Parameter accept: returns nil for bytes that are no answer to the request with this hash. They are valid only
    ///   during the call.
    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: Request,
        accept: @Sendable (UnsafeRawBufferPointer, _ request: Bytes32) -> Answer?
    ) async throws(FabricError) -> Answer {
        let sent = SentRequest(clock: clock, entropy: entropy)
        do {
            return try await fabric.ask(node, kind, timeout: timeout) {
                sent.make(request, for: node, at: $0)
            } accept: {
                accept($0, sent.hash)
            }
        } catch { throw sent.failure ?? error }
    }

    /// The same, but nil if the node does not answer. Every other failure says nothing about the node, and is thrown.
    package func answer<Answer: Sendable>(
        from node: NodeID, _ kind: QuestionKind, timeout: Duration, request: Request,
        accept: @Sendable (UnsafeRawBufferPointer, _ request: Bytes32) -> Answer?
    ) async throws -> Answer? {
        do {
            return try await ask(node, kind, timeout: timeout, request: request, accept: accept)
        } catch {
            try Task.checkCancellation()
            guard error.isSilence else { throw error }
            return nil
        }
    }

    /// Asks every node, and returns at most `limit` of the answers that came within `patience`.
    @discardableResult
    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int = 1024, request: Request,
        accept: @Sendable ([UInt8], _ request: Bytes32) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        let sent = SentRequest(clock: clock, entropy: entropy)
        let answers = try await fabric.askAll(kind, patience: patience, limit: limit) {
            sent.make(request, for: nil, at: $0)
        } accept: {
            accept($0, sent.hash)
        }
        if let failure = sent.failure { throw failure }
        return answers
    }
}

/// A request that is made once the transport knows its return address.
package final class SentRequest: Sendable {
    private let clock: any TimeSource
    private let entropy: any Entropy
    private let result = Mutex<Result<[UInt8], FabricError>>(.success([]))

    package init(clock: any TimeSource, entropy: any Entropy) {
        self.clock = clock
        self.entropy = entropy
    }

    package func make(_ request: PeerClient.Request, for node: NodeID?, at address: ReturnAddress) -> [UInt8] {
        let context = RequestContext.fresh(for: node, returnAddress: address, time: clock, entropy: entropy)
        let made = Result { try request(context) }.mapError { FabricError(.failed, "cannot make a request: \($0)") }
        result.withLock { $0 = made }
        return (try? made.get()) ?? []
    }

    /// What answers are bound to.
    package var hash: Bytes32 { SHA256.hash((try? result.withLock { $0 }.get()) ?? []) }

    fileprivate var failure: FabricError? {
        guard case .failure(let error) = result.withLock({ $0 }) else { return nil }
        return error
    }
}
