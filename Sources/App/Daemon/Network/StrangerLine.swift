import QuloudCore
import QuloudCrypto
import QuloudNATS

/// One login's connection to the host of an open network.
struct StrangerLine: Sendable {
    private let connection: StandingConnection
    private let identity: Ed25519.KeyPair

    init(_ settings: NATSSettings, as identity: Ed25519.KeyPair) {
        connection = StandingConnection(to: settings)
        self.identity = identity
    }

    /// Sends nothing while the connection stands. Throws if the broker is away.
    func isAdmitted() async throws(FabricError) -> Bool {
        do { _ = try await connection.connection() } catch {
            guard error.kind == .denied else { throw error }
            return false
        }
        return true
    }

    func ask(_ request: [UInt8]) async throws(FabricError) -> [UInt8] {
        do throws(FabricError) {
            return try await BrokerDoor.ask(request, as: identity, over: try await connection.connection())
        } catch {
            if error.kind == .denied {
                throw FabricError(.denied, "the open network does not accept this node; `quloud status` says why")
            }
            // It says nothing about any holder.
            throw error.isSilence ? FabricError(.unable, "the host of the open network does not answer") : error
        }
    }

    func holders(seat: Bytes32?) async throws(FabricError) -> [NodeID] {
        let answer = try await ask(StrangerRequest.checking(seat: seat))
        do { return try StrangerAnswer(encoded: answer).admission() } catch {
            throw FabricError(.failed, Failure(explaining: error).message)
        }
    }

    func quotaGroup(of node: NodeID) async throws -> [NodeID] {
        try StrangerAnswer(encoded: try await ask(StrangerRequest.askingQuota(of: node))).admission()
    }

    func close() async { await connection.close() }
}

extension StrangerAnswer {
    @discardableResult
    func admission() throws -> [NodeID] {
        switch self {
        case .admitted(let holders): return holders
        case .refused(let refusal): throw refusal
        case .work: throw Failure(.failed, "the host did not accept the proof of work", hint: "try again")
        }
    }
}
