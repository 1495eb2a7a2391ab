import QuloudCore
import QuloudCrypto
import QuloudDelegation
import QuloudHolder
import QuloudLinks
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudSystem
import QuloudTestKit

/// An honest holder that runs the real service.
struct GreenHolder: Sendable {
    struct Disk: Sendable {
        var index = InMemoryChunkIndex()
        var blobs = InMemoryBlobStore()

        func copy() -> Disk { Disk(index: index.copy(), blobs: blobs.copy()) }
    }

    let member: Member
    let label: String
    let connection: SimulatedConnection
    let services: NodeServices
    let isTrustee: Bool
    let number: Int
    let disk: Disk
    var index: InMemoryChunkIndex { disk.index }
    let repair: RepairExtension?
    var isOff = false
    private let machine: LinkMachine?
    private let work: Task<Void, Never>

    var name: String { member.name }
    var isOnSite: Bool { label == GreenPlan.site }

    /// - Parameter former: the process that this one follows on the same machine.
    init(_ number: Int, isOnSite: Bool, disk: Disk = Disk(), after former: GreenHolder? = nil, on stage: GreenStage)
        throws
    {
        (self.number, self.disk) = (number, disk)
        let keys = try NodeKeys(secret: SecretBytes(copying: World.nodeSecret(number)))
        member =
            former?.member
            ?? Member(name: "holder\(number)", node: keys.id, login: keys.id.value, joined: stage.clock.now)
        label = isOnSite ? GreenPlan.site : "site\(number)"
        isTrustee = number % 3 != 0
        let connection = stage.fabric.holder(keys.id)
        let machine = former?.machine ?? stage.links?.join("holder\(number)", keys: keys, as: .holder)
        (self.connection, self.machine) = (connection, machine)
        var fabric: any HolderFabric = connection
        if let links = machine?.start(over: connection, clock: stage.clock) {
            fabric = LinkedHolderFabric(connection, links: links, limits: LinkLimits.none(stage.clock))
        }
        var settings = HolderSettings()
        if fabric is LinkedHolderFabric { settings.desks = HolderSettings.desksWithLinks }
        (settings.reserveFreeBytes, settings.label, settings.trash) = (0, label, stage.plan.trash)
        let trustee = isTrustee ? Trustee(keys, over: InMemoryDeedStore()) { _ in } : nil
        let extensions = ExtensionList([SharingExtension(trustee: trustee)])
        repair = stage.plan.hasDelegate ? RepairExtension(keys, store: InMemoryRepairStore(), canBeDelegate: true) : nil
        extensions.set(repair, as: .delegation)
        let context = HolderContext(
            keys: keys, index: disk.index, heads: disk.index, blobs: disk.blobs, fabric: fabric, time: stage.clock,
            entropy: stage.freshEntropy(), settings: settings, isOwn: { _ in false },
            witnessing: InMemoryWitnessStore(),
            requestHandlers: { extensions.requestHandlers }, note: LimitWatch.take)
        let service = HolderService(context, scrubWithin: .seconds(30 * 86_400), logger: stage.logger(member.name))
        var services = stage.services(of: keys.id, owner: nil)
        services.roles.holder = { service }
        self.services = services
        work = Task { _ = await service.run {} }
        machine?.run()
    }

    /// The role through which it works as a delegate. It has keys of its own, and uses the relay.
    func ownerRole(on stage: GreenStage) throws -> OwnerService {
        let context = OwnerContext(
            keys: try GreenMachine.keys(201), catalog: InMemoryOwnerCatalog(),
            fabric: stage.fabric.owner(as: member.node),
            time: stage.clock, entropy: stage.freshEntropy(), settings: OwnerSettings(), ownNode: member.node)
        return OwnerService(context, tree: InMemoryTree(), logger: stage.logger(name))
    }

    /// Neither the broker nor any link reaches it.
    func setOffline(_ isOffline: Bool) {
        machine?.setOffline(isOffline)
        connection.setCut(isOffline)
    }

    func end() {
        machine?.stop(isPowerCut: true)
        connection.setCut(true)
        work.cancel()
    }
}
