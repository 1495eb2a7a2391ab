import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudServices

extension NetworkRole {
    /// This machine's role, without the escrow.
    init(_ configuration: Configuration, of node: NodeID) {
        switch QuloudNode.recoveryRoute(configuration) {
        case .undecided: self.init(.alone, of: node)
        case .host(let listen): self.init(.host, of: node, at: listen)
        case .stranger(let link): self.init(.stranger, of: node, at: link)
        case .member(let address, let name):
            self.init(.member, of: node, at: address)
            self.name = name ?? ""
            hostName = (try? configuration.directory.state.roster.read())?.roster?.hostName ?? ""
        case .broker:
            self.init(.external, of: node)
            if case .urls(let urls) = configuration.fabric.broker { address = urls.first ?? "" }
        }
    }
}

extension OwnerService {
    /// Proposes this machine's role in its network for the custody log, unless that has it already.
    func proposeRole(in configuration: Configuration) async throws {
        // A command beside the daemon has another way to the broker.
        guard !configuration.fabric.leadsToOwnBroker else { return }
        // The lost machine's role says how to reach the sources that are still awaited.
        guard try await !awaitsSources() else { return }
        let recorded = try await context.catalog.recordedNetworkRole()
        var role = NetworkRole(configuration, of: try configuration.directory.nodeKeys().id)
        if role.kind == .host { role.escrow = try escrow(in: configuration.directory, besides: recorded?.escrow ?? []) }
        guard let update = role.update(over: recorded) else { return }
        try await propose([.extended(name: ExtensionRecord.network, content: update.encoded)])
    }

    /// Each escrow has another nonce, so the known one stays for as long as it is right.
    private func escrow(in directory: DataDirectory, besides known: [UInt8]) throws -> [UInt8] {
        let secret = try BrokerIdentity(directory).secret
        guard FabricKeyEscrow.isNeeded(for: secret, under: context.keys) else { return [] }
        if FabricKeyEscrow.open(known, with: context.keys)?.constantTimeEquals(secret) == true { return known }
        return try FabricKeyEscrow.seal(secret, under: context.keys)
    }
}
