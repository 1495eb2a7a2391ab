import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTLS

/// What the components of an open network share with the roles.
final class OpenNetwork: Sendable {
    /// On the host.
    let desk = Latest<StrangerDesk?>(nil)
    /// Whose each login in the strangers' account is, by public nkey.
    let users = Latest<[String: BrokerClient]>([:])
    /// A closed network applies it to clients without a login.
    let traffic: StrangerTraffic
    /// To the host, under the identity with which this node stores with strangers.
    let line = Latest<StrangerLine?>(nil)
    /// These connect under the node's alias.
    let owner = RoleConnection<any Relay>(control: Latest(nil))
    let holder: RoleConnection<any HolderFabric>
    /// Of the holder.
    let control = Latest<BrokerControl?>(nil)
    /// Why the host has last declined to give this node a login.
    let refusal = RefusalMemory<any Error>(SystemTime())
    private let rates = Latest((total: RateRule(), each: RateRule()))

    static let unconnected = FabricError(.unreachable, "not connected to the open network")

    init() {
        let time = SystemTime()
        holder = RoleConnection(control: control)
        traffic = StrangerTraffic(
            total: { [rates] in rates.value.total.rate(at: time.now) },
            each: { [rates] in rates.value.each.rate(at: time.now) }, time: time)
        owner.slot.set(.failure(Self.unconnected))
        holder.slot.set(.failure(Self.unconnected))
    }

    /// Asks the host for a login, unless its last refusal still stands.
    func unlessRefused(_ ask: () async throws -> Void) async throws {
        if let standing = refusal.standing() { throw standing }
        do {
            try await ask()
            refusal.note(nil)
        } catch {
            refusal.note(error is FabricError || Task.isCancelled ? nil : error)
            throw error
        }
    }

    func disconnectHolder() async {
        control.set(nil)
        await holder.close(because: Self.unconnected)
    }

    func limit(to settings: Configuration.Strangers) {
        rates.set(((try? RateRule(settings.rate)) ?? RateRule(), (try? RateRule(settings.rateEach)) ?? RateRule()))
    }

    @Sendable func pass(port: UInt16, close: @escaping @Sendable () -> Void) -> Forwarder.Pass? {
        let connection = traffic.open(port: port, close: close)
        func meter(isUp: Bool) -> Forwarder.Meter {
            Forwarder.Meter(
                allowance: { [traffic] in traffic.allowance(of: connection) },
                pay: { [traffic] in await traffic.pay($0, on: connection, isUp: isUp) })
        }
        return Forwarder.Pass(up: meter(isUp: true), down: meter(isUp: false)) { connection.standing }
    }

    /// Also tells the host by which seat this owner would return after a recovery.
    @discardableResult
    func checkIn(_ keys: OwnerKeys?, _ configuration: Configuration) async throws(FabricError) -> [NodeID] {
        guard let line = line.value else { throw Self.unconnected }
        return try await line.holders(seat: keys.flatMap { OpenLink(configuration.strangers.link)?.seat(of: $0) })
    }

    /// nil unless the owner stores with strangers.
    func strangers(for keys: OwnerKeys, _ configuration: Configuration, _ environment: NodeEnvironment) -> Strangers? {
        guard configuration.isStranger || configuration.storesBesideFriends else { return nil }
        let account = configuration.isStranger ? nil : BrokerChannel(in: owner.slot)
        return Strangers(time: SystemTime(), account: account, note: environment.logger.noting) {
            !configuration.isStranger && environment.friends.name(of: $0) != nil
        } askHost: { () async throws(FabricError) in
            try await self.checkIn(keys, configuration)
        }
    }
}

extension Configuration {
    /// Its broker is one that a node runs, and so may be open.
    package var hasManagedNetwork: Bool {
        isStranger || runsSharedBroker || fabric.broker != .embedded && fabric.tlsName == FabricKeys.brokerName
    }

    var storesBesideFriends: Bool { strangers.store && !isStranger && hasManagedNetwork }
}
