import QuloudCore

/// `quloud vault list`: the vaults, and since when each has its keys.
package struct VaultsRequest: Operation {
    package static let name = "vaults"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [VaultReport] {
        let context = try node.owner().context
        let ring = try await context.vaults.all()
        var reports: [VaultReport] = []
        for name in ring.names {
            guard let newest = ring.current(name) else { continue }
            var report = VaultReport(
                name: name, epochs: ring.epochs(of: name).count, begunAt: newest.begunAt.milliseconds)
            if let state = try await context.catalog.trust(of: name) {
                report.needed = state.record.needed
                report.trustees = state.record.trustees.map { node.friends.name(of: $0) ?? $0.description }
                report.readers = state.entitlements.map { EntitlementReport($0, to: name) }
            }
            reports.append(report)
        }
        return reports
    }
}

package struct VaultReport: Codable, Sendable, Equatable {
    package var name: String
    package var epochs: Int
    /// When its newest keys were made.
    package var begunAt: Int64
    /// How many trustees open it together; 0 where others have no key to it.
    package var needed = 0
    /// Names of friends, or ids.
    package var trustees: [String] = []
    package var readers: [EntitlementReport] = []

    init(name: String, epochs: Int, begunAt: Int64) {
        (self.name, self.epochs, self.begunAt) = (name, epochs, begunAt)
    }
}

/// `quloud key rotate`: new keys for what a vault will hold, and for what it holds if that is wanted.
package struct RotateRequest: Operation {
    package static let name = "rotate"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// Moves what is there, too, and begins no new epoch where an earlier move was interrupted.
    package var reseals: Bool

    package init(vault: String = KeyRing.usual, reseals: Bool = false) {
        self.vault = vault
        self.reseals = reseals
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RotateReport {
        let owner = try node.owner()
        let observer = OperationEvent.observer(emit)
        try await owner.rotate(vault, takingEarlier: reseals, observer: observer)
        let (moved, took) = try await owner.timed {
            reseals ? try await owner.reseal(vault, observer: observer) : ResealResult()
        }
        return RotateReport(
            vault: vault, reseals: reseals, snapshots: moved.snapshots, chunks: moved.chunks,
            missingChunks: moved.missing, seconds: took.inSeconds)
    }
}

package struct RotateReport: Codable, Sendable, Equatable {
    package var vault: String
    package var reseals: Bool
    /// What was moved.
    package var snapshots: Int
    package var chunks: Int
    /// What could not be moved: nobody has it any more.
    package var missingChunks: Int
    package var seconds: Double
}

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
            throw Failure(.failed, "there is a vault \(vault) already", hint: "quloud vault list shows them")
        }
        _ = try await owner.context.vaults.current(vault)
        return VaultReport(name: vault, epochs: 1, begunAt: owner.context.time.now.milliseconds)
    }
}

/// Somebody who may have the key to a vault.
package struct EntitlementReport: Codable, Sendable, Equatable {
    package var id: String
    package var vault: String
    package var person: String
    package var from: Int64
    /// nil: for good.
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool

    init(_ entitlement: Entitlement, to vault: String) {
        (id, self.vault, person) = (entitlement.id.hex, vault, entitlement.name)
        (from, until) = (entitlement.from.milliseconds, entitlement.until?.milliseconds)
        (delaySeconds, isTransferable) = (entitlement.delay.inSeconds, entitlement.isTransferable)
    }
}
