import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudSharing

package struct WorkerReport: Codable, Sendable, Equatable {
    package var name: String
    package var node: String
    /// Six words that the worker's operator and the owner compare.
    package var words: [String]
    /// A trusted maker certified the TPM. nil at the worker, which does not judge that.
    package var isTPMVerified: Bool?
    package var runtime: String
    /// The values of the PCRs, by their numbers; empty in a list.
    package var pcrs: [String: String] = [:]
    /// nil in a list.
    package var coverage: BootCoverage?
    /// The number of approved boot states.
    package var states = 0
    /// The vaults whose policies name the worker.
    package var vaults: [String] = []
    /// What the trustees of those vaults said to a change.
    package var trusts: [TrustReport] = []

    init(name: String, node: NodeID, key: Bytes32, attestationKey: [UInt8], runtime: Bytes32) {
        (self.name, self.node, self.runtime) = (name, node.description, runtime.hex)
        words = ApprovedWorker.words(node: node, key: key, attestationKey: attestationKey)
    }

    init(_ worker: ApprovedWorker, vaults: [String]) {
        self.init(
            name: worker.name, node: worker.node, key: worker.key, attestationKey: worker.attestationKey,
            runtime: worker.runtime)
        (isTPMVerified, states, self.vaults) = (worker.isVerified, worker.states.count, vaults)
    }

    mutating func show(_ registers: [Int: Bytes32]) {
        coverage = BootCoverage(registers)
        pcrs = Dictionary(uniqueKeysWithValues: registers.map { (String($0.key), $0.value.hex) })
    }
}

/// `quloud worker list`: the approved workers.
package struct WorkersRequest: Operation {
    package static let name = "workers"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [WorkerReport] {
        let book = try await WorkerBook(node.owner().context)
        return book.workers.keys.compactMap(book.approved).sorted { ($0.name, $0.node) < ($1.name, $1.node) }
            .map { WorkerReport($0, vaults: book.vaults(of: $0.node)) }
    }
}
