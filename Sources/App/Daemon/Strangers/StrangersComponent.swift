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

/// Keeps this node's logins in the strangers' account, and connects the roles that use its alias.
struct StrangersComponent: Component {
    let name = ComponentName.strangers
    let needs = [ComponentName.broker]
    let follows = [ComponentName.strangerDoor]
    let environment: NodeEnvironment
    let network: NodeNetwork
    let owner: Latest<OwnerRole?>

    private var open: OpenNetwork { network.strangers }
    private static let checkInEvery: Duration = .seconds(3600)

    func apply(_ new: Configuration, replacing old: Configuration) -> Bool {
        let isSame =
            (new.strangers.link, new.strangers.store, new.hostsStrangers) == (
                old.strangers.link, old.strangers.store, old.hostsStrangers
            )
        return isSame && holds(new) == open.holder.isWanted.value
    }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        open.owner.isWanted.set(configuration.storesBesideFriends && environment.hasOwner(configuration))
        open.holder.isWanted.set(holds(configuration))
        guard configuration.isStranger || needsAlias, let provider = network.provider.value else { return }
        let logins = try Logins(provider, environment.directory, link: OpenLink(configuration.strangers.link))
        open.line.set(configuration.isStranger ? logins.own : logins.alias)
        var failure: (any Error)?
        do { try await keep(logins, configuration, startup) } catch { failure = error }
        // A stranger's owner learns from its line that it is refused.
        if !configuration.isStranger || Task.isCancelled { open.line.set(nil) }
        await open.owner.close(because: OpenNetwork.unconnected)
        await open.disconnectHolder()
        await logins.own.close()
        await logins.alias.close()
        if let failure, !Task.isCancelled { throw failure }
    }

    private var needsAlias: Bool { open.owner.isWanted.value || open.holder.isWanted.value }

    private func holds(_ configuration: Configuration) -> Bool {
        // A host that has locked strangers out keeps their data.
        if configuration.runsSharedBroker, !configuration.hostsStrangers { return false }
        return environment.isDaemon && configuration.hasManagedNetwork && StrangerStore(configuration).isNeeded
    }

    /// A host that was recovered has forgotten all logins, so they are checked again and again.
    private func keep(_ logins: Logins, _ configuration: Configuration, _ startup: Startup) async throws {
        var checkedIn: ContinuousClock.Instant?
        var isReady = false
        repeat {
            do {
                try await connect(logins)
                if configuration.isStranger, isReady, checkedIn.map({ .now - $0 > Self.checkInEvery }) ?? true {
                    try await open.checkIn(owner.value?.service.context.keys, configuration)
                    checkedIn = .now
                }
            } catch let error as FabricError where error.isOfBroker || error.kind == .nobody || error.kind == .denied {
                // The connection component reports a broker that is away, or that refuses a member.
                checkedIn = nil
            }
            if !isReady { startup.ready() }
            isReady = true
        } while (try? await Task.sleep(for: .seconds(5))) != nil
    }

    private func connect(_ logins: Logins) async throws {
        if let link = logins.link, try await !logins.own.isAdmitted() {
            let seat = (owner.value?.service.context.keys).map(link.seat(of:)) ?? link.seat(of: environment.keys)
            try await open.unlessRefused {
                try await OpenJoining.enter(link, at: logins.provider.settings, as: environment.keys, seat: seat)
            }
            try await BrokerDoor.tryLogin(logins.provider.settings, attempts: OpenJoining.loginAttempts)
        }
        guard needsAlias else { return }
        if try await !logins.alias.isAdmitted() {
            try await open.unlessRefused { try StrangerAnswer(encoded: try await enrol(logins)).admission() }
            try await BrokerDoor.tryLogin(logins.aliasProvider.settings, attempts: OpenJoining.loginAttempts)
        }
        try await open.owner.connectIfWanted(logins.aliasProvider.owner)
        try await open.holder.connectIfWanted(logins.aliasProvider.holder)
    }

    private func enrol(_ logins: Logins) async throws -> [UInt8] {
        let request = try StrangerRequest.enrolling(logins.aliasKeys, of: environment.keys.id)
        guard !logins.provider.isOwn else {
            guard let desk = open.desk.value else { throw StrangerRefusal.notOpen }
            return try await desk.answer(request, from: environment.keys.id)
        }
        do throws(FabricError) { return try await logins.provider.askHost(HostMessage(request)).content } catch {
            guard error.kind == .timeout else { throw error }
            throw Failure(
                .failed, "the broker host does not answer requests about strangers",
                hint: "it may run an older version of Quloud")
        }
    }
}

/// A node's own login and that of its alias.
private struct Logins: Sendable {
    let provider: NATSProvider
    let link: OpenLink?
    let own: StrangerLine
    let aliasKeys: NodeKeys
    let aliasProvider: NATSProvider
    let alias: StrangerLine

    init(_ provider: NATSProvider, _ directory: DataDirectory, link: OpenLink?) throws {
        self.provider = provider
        self.link = link
        own = StrangerLine(provider.settings, as: provider.identity)
        aliasKeys = try directory.aliasKeys()
        aliasProvider = provider.asAlias(
            aliasKeys.identity, settings: try provider.settings.loggingIn(as: aliasKeys, savedIn: directory.aliasLogin))
        alias = StrangerLine(aliasProvider.settings, as: aliasKeys.identity)
    }
}
