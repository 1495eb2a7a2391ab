import QuloudCore
import QuloudOwner

/// Tells the daemon what a restore beside it has found out about the holders.
package struct RetrievalFaultsRequest: Operation {
    package static let name = "retrieval-faults"
    package static let fabricNeed = FabricNeed.never
    /// Keeps a request well within the limit of the control socket.
    private static let faultsMax = 2000

    private var faults: [RetrievalFault]
    /// No holder delivered some chunk, so some may be offline.
    private var checksHolders: Bool

    /// Empty if nothing went wrong.
    package static func requests(for met: RetrievalFaults) -> [RetrievalFaultsRequest] {
        let faults = met.all ?? []
        let batches = faults.pages(of: faultsMax).map { Self(faults: $0, checksHolders: false) }
        return batches + (met.failures > 0 ? [Self(faults: [], checksHolders: true)] : [])
    }

    package struct Report: Codable, Sendable, Equatable {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report {
        try await RetrievalFault.record(faults, in: node.owner().context)
        guard checksHolders else { return Report() }
        // The restore had its own connections, and a store answers a roll call from its index.
        try await node.owner().context.stores.lookAgain.value()
        await node.checkHolders()
        return Report()
    }
}

extension NodeServices {
    /// Runs `work`. If it could not fetch a chunk, finds out which holders are offline, so that status does not go on
    /// promising what has just failed.
    func learningFromFailures<Value>(_ work: () async throws -> Value) async throws -> Value {
        let faults = try owner().context.faults
        let before = faults.failures
        // Faults that are kept go to the daemon, which checks the holders then.
        func learn() async { if faults.failures > before, faults.all == nil { await checkHolders() } }
        do {
            let value = try await work()
            await learn()
            return value
        } catch {
            await learn()
            throw error
        }
    }

    /// Without a broker nothing can be learned, and status says so by itself.
    func checkHolders() async {
        guard !Task.isCancelled, await machineStatus().isBrokerAway != true else { return }
        _ = try? await owner().lookAround()
    }
}
