import QuloudCore
import QuloudOwner

/// `quloud vault create`: keys for a part of this owner's data, before anything is in it.
package struct CreateVaultRequest: Operation {
    package static let name = "create-vault"
    package static let fabricNeed = FabricNeed.never

    package var vault: String
    package init(_ vault: String) { self.vault = vault }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> VaultReport {
        let owner = try node.owner()
        try owner.requireRight()
        guard try await owner.context.vaults.all().current(vault) == nil else {
            throw Failure(.failed, "vault \(vault) already exists", hint: "run `quloud vault list` to see the vaults")
        }
        _ = try await owner.context.vaults.current(vault)
        return VaultReport(name: vault, epochs: 1, begunAt: owner.context.time.now.milliseconds)
    }
}
