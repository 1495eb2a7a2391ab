import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension RootKeys {
    /// - Parameter root: the new one. Its words were written down.
    func change(to root: SecretBytes, _ configuration: Configuration, logger: Logger, emit: @escaping Emit) async throws
        -> Int
    {
        let old = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(configuration))
        return try await Node.with(configuration, for: .command(needsFabric: true), logger: logger) {
            node in
            guard let owner = node.owner.value else { throw Failure(.notFound, "no owner found in \(directory.path)") }
            try next.write(root, lock: old.lock)
            let keys = try OwnerKeys(root: root)
            do {
                let copies = try await owner.service.changeRoot(to: keys, observer: OperationEvent.observer(emit))
                try moveIntoPlace()
                await handOutEscrow(under: keys, node)
                if configuration.isStranger { await moveSeat(to: keys, node, emit: emit) }
                return copies.kept.count
            } catch {
                // What a catalog says that just failed may not be what it says when it is opened again.
                if !(error is CatalogError) { try await settle(by: owner.service.context.catalog, logger.noting) }
                throw error
            }
        }
    }

    /// The words have changed whatever comes of it: status tells whether a member has it, and the node goes on trying.
    private func handOutEscrow(under keys: OwnerKeys, _ node: Node) async {
        var owner = BrokerHost.OwnerAccess()
        owner.keys = { keys }
        do {
            try await node.hostingComponent.openHost(node.environment.configuration.value, owner: owner)?
                .handOutEscrow()
        } catch {
            node.environment.logger.tell(
                .guestsUnheard, "cannot give members the re-encrypted broker key yet", because: error)
        }
    }

    private func moveSeat(to keys: OwnerKeys, _ node: Node, emit: Emit) async {
        do { try await node.network.strangers.checkIn(keys, node.environment.configuration.value) } catch {
            let text =
                "until the node has reached its host, the new phrase can recover it only while the network accepts new strangers: \(error)"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }
}
