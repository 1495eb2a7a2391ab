import QuloudCore
import QuloudCrypto
import Synchronization

/// Sends the `link` request, with which two nodes exchange their addresses.
final class LinkRequester: Sendable {
    private let connection: NATSConnection
    private let identity: Ed25519.KeyPair
    /// When the broker last denied the request.
    private let deniedAt = Mutex<ContinuousClock.Instant?>(nil)
    /// Each denial goes to the broker's log, and libnats can lose another denial that arrives at the same moment.
    private static let pauseAfterDenial: Duration = .seconds(600)

    init(over connection: NATSConnection, as identity: Ed25519.KeyPair) {
        self.connection = connection
        self.identity = identity
    }

    func run(
        with node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Bool
    ) async throws(FabricError) -> Bool {
        let subject = FabricSubjects.question(.link, to: node, from: NodeID(identity.publicKey))
        if let denied = deniedAt.withLock({ $0 }), ContinuousClock.now - denied < Self.pauseAfterDenial {
            throw FabricError(NATSError(.permissionDenied, "request", subject))
        }
        do throws(NATSError) {
            let inbox = try await connection.openSeparateInbox(for: subject, countMax: 64, bytesMax: 256 << 10)
            let payload = MemberSignature.sign(request(ReturnAddress(inbox.subject)), for: subject, by: identity)
            try await connection.publish(subject, reply: inbox.subject, payload: payload)
            let deadline = ContinuousClock.now + patience
            while let message = try await inbox.next(until: deadline) {
                if message.saysNobody { return false }
                if accept(message.payload) { return true }
            }
            // The silence is the node's only if the broker still responds.
            try await connection.roundTrip()
            let last = ContinuousClock.now + NATSCore.handingOver
            while let message = try await inbox.next(until: last) {
                if !message.saysNobody, accept(message.payload) { return true }
            }
            return false
        } catch {
            if error.isDenied { deniedAt.withLock { $0 = ContinuousClock.now } }
            throw FabricError(error)
        }
    }
}
