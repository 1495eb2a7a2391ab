import QuloudServices

/// Part of `quloud doctor`: tries the TPM and the sandbox in the daemon, whose unit may forbid what a command can do.
package struct CheckWorkerRequest: Operation {
    package static let name = "check-worker"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    /// Returns whether the node is a worker, or why it cannot run jobs.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<Bool> {
        let equipment = try JobExtension.equipment(of: node)
        guard let attester = equipment.attester, let sandbox = equipment.sandbox else { return .done(false) }
        return try await JobOutcome {
            _ = try await attester.identity()
            try await sandbox.check()
            return true
        }
    }
}
