import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudServices

/// `quloud worker enrol`: makes the attestation key, and lets owners approve this node.
package struct EnrolWorkerRequest: Operation {
    package static let name = "enrol-worker"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<WorkerReport> {
        let (equipment, context) = (try JobExtension.equipment(of: node), try node.owner().context)
        guard let attester = equipment.attester, let sandbox = equipment.sandbox else {
            throw Failure(
                .usage, "this node has no runtime for jobs",
                hint: "install llama.cpp, then run `quloud config set worker.runtime FOLDER`")
        }
        return try await JobOutcome {
            try await sandbox.check()
            let runtime = try await sandbox.runtimeDigest()
            let key = try TPMKey(await attester.enrol().attestationKey).key
            var report = WorkerReport(
                name: node.friends.name(of: node.node) ?? node.node.description, node: node.node,
                key: context.keys.contact.card(of: "").card.signingKey, attestationKey: key, runtime: runtime)
            let purpose = context.entropy.bytes32()
            report.show(try await attester.quote(.usual, for: purpose).registers(by: key, for: purpose))
            return report
        }
    }
}
