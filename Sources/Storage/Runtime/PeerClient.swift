import QuloudCore
import QuloudCrypto
import Synchronization

/// Sends requests to peers. Each gets a fresh context, and its answers are checked against its hash.
package struct PeerClient: Sendable {
    package typealias Request = @Sendable (RequestContext) throws -> [UInt8]

    private let fabric: any Asking & Broadcast
    private let clock: any TimeSource
    private let entropy: any Entropy

    /// - Parameter clock: stamps the requests.
    package init(_ fabric: any Asking & Broadcast, clock: any TimeSource, entropy: any Entropy) {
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
        let answer: Result<Answer, FabricError>
        do {
            answer = try await fabric.ask(node, kind, timeout: timeout) {
                sent.make(request, for: node, at: $0)
            } accept: { bytes -> Result<Answer, FabricError>? in
                let hash = sent.hash
                if let refusal = Self.refusal(in: bytes, of: kind, from: node, request: hash) {
                    return .failure(refusal)
                }
                return accept(bytes, hash).map { .success($0) }
            }
        } catch { throw sent.failure ?? error }
        if let failure = sent.failure { throw failure }
        return try answer.get()
    }

    /// A refusal counts as silence. As any other error, it would let a holder end the audit that it is about to fail.
    private static func refusal(
        in bytes: UnsafeRawBufferPointer, of kind: QuestionKind, from node: NodeID, request: Bytes32
    ) -> FabricError? {
        guard bytes.count == RequestRefusal.size else { return nil }
        guard (try? RequestRefusal.verify(Array(bytes), from: node, request: request)) != nil else { return nil }
        return FabricError(.nobody, "node \(node.short) refused a \(kind.rawValue) request as too large")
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
        let checked = made.flatMap(Self.withinLimits)
        result.withLock { $0 = checked }
        return (try? checked.get()) ?? []
    }

    /// For requests with limits deep inside: no bytes if the receiver's own parser finds it too large.
    package static func checked<Parsed>(_ bytes: [UInt8], by parse: ([UInt8]) throws -> Parsed) -> [UInt8] {
        do { _ = try parse(bytes) } catch MessageError.oversized { return [] } catch {}
        return bytes
    }

    /// An encoder leaves no bytes if a list or field is longer than the receiver accepts.
    private static func withinLimits(_ bytes: [UInt8]) -> Result<[UInt8], FabricError> {
        guard (1...Limits.messageSizeMax).contains(bytes.count) else { return .failure(.oversizedRequest) }
        return .success(bytes)
    }

    /// What answers are bound to.
    package var hash: Bytes32 { SHA256.hash((try? result.withLock { $0 }.get()) ?? []) }

    fileprivate var failure: FabricError? {
        guard case .failure(let error) = result.withLock({ $0 }) else { return nil }
        return error
    }
}
