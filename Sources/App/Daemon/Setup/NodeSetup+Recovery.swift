import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudHolder
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The steps of a recovery that need the holders, and what the new machine takes over from the lost one.
extension NodeSetup {
    /// What the catalog says of the lost machine.
    struct Estate: Sendable {
        let settings: [UInt8]?
        /// Those of the shorter branch, if the history has forked and that branch has changed them.
        let otherSettings: [UInt8]?
        /// False when the last saved settings may be in a part of the custody log that could not be read.
        let hasLastSettings: Bool
        let logSize: UInt64
        let grants: [NodeID: UInt64]
        let expelledStrangers: Set<Bytes32>
        let pardonedStrangers: Set<Bytes32>
        let snapshots: [Snapshot]
        var newestSnapshot: UInt64 { snapshots.map(\.number).max() ?? 0 }
        let network: NetworkEstate
        let files: FoundFiles
        let history: Set<HeadMark>
        let head: HeadMark?

        init(_ context: OwnerContext) async throws {
            let catalog = context.catalog
            files = try await FoundFiles(context)
            settings = try await catalog.savedSettings()
            otherSettings = try await catalog.proposedSettings()
            hasLastSettings = try await !catalog.mayLackSettings()
            logSize = try await catalog.custody().log.size
            grants = try await catalog.grantedBytes()
            expelledStrangers = try await catalog.expelledStrangers()
            pardonedStrangers = try await catalog.expelledStrangers(pardoned: true)
            snapshots = try await catalog.allSnapshots()
            network = try await NetworkEstate(catalog)
            history = Set(try await catalog.history())
            head = try await catalog.head()?.mark
        }
    }

    /// Seconds. They come back one after the other, once the broker is there again.
    private static let patienceWithFriends = 600.0

    /// A node that belongs to a network knows its peers' addresses, or gets them from its broker.
    func checkRescue() throws(Failure) {
        guard !rescuers.isEmpty else { return }
        guard configuration.links.enabled else {
            throw Failure(.usage, "--from needs direct links", hint: "run `quloud config unset links.enabled`")
        }
        guard RescuedNode.lacksNetwork(configuration) else {
            throw Failure(
                .usage, "--from is for a machine without a broker, but \(file) names one",
                hint: "run `quloud recover` without --from, or use a new --config and --data-dir")
        }
    }

    func checkPseudonym(_ isPseudonym: Bool?) throws(PseudonymRefusal) {
        try PseudonymRefusal.check(isPseudonym: isPseudonym, recoveredWith: configuration, isRescue: !rescuers.isEmpty)
    }

    /// Also if the saved settings could not be read.
    func keepPseudonymous() throws {
        guard !configuration.strangers.isPseudonymous else { return }
        let flag = ConfigurationOverride(key: "strangers.pseudonymous", value: "true", flag: "recover")
        try ConfigurationEdit.set([flag], in: file)
    }

    /// Strangers learn from a recovery what it looks for, so they are asked only for an owner that has stored with them.
    /// - Parameter isMarked: the phrase is a pseudonym's. For any other, only the saved settings tell.
    func rebuild(_ request: RecoverRequest, isMarked: Bool, logger: Logger, emit: @escaping Emit) async throws -> (
        RecoverReport, Estate
    ) {
        var configuration = configuration
        var (report, estate) = try await rebuild(request, with: configuration, logger: logger, emit: emit)
        // A newer history may name further stores.
        while case let more = await storesAtHand(report, estate, besides: configuration.stores + sources), !more.isEmpty
        {
            let text = "asking \(Wording.enumeration(more.map { "store \($0.name)" })) too"
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
            configuration.stores = more.reduce(configuration.stores) { $0.including($1) }
            var again = request
            if report.first != nil { again.first = nil }
            let first = report.first
            (report, estate) = try await rebuild(again, with: configuration, logger: logger, emit: emit)
            report.first = first ?? report.first
        }
        let saved = try? PortableSettings(
            stored: estate.settings ?? [], paths: .current(environment: Environment.all()))
        if !isMarked, estate.settings != nil || estate.hasLastSettings {
            try checkPseudonym(saved?.values.contains { $0.key.path == "strangers.pseudonymous" })
        }
        try await expelAgain(estate)
        var wider = configuration
        wider.strangers.store = saved?.storesWithStrangers == true
        guard wider.storesBesideFriends, !configuration.strangers.store else { return (report, estate) }
        emit(
            .note(
                NoteReport(
                    isWarning: false, isNews: true, text: "the lost machine also stored with strangers; asking them too"
                )))
        let (widerReport, widerEstate) = try await rebuild(request, with: wider, logger: logger, emit: emit)
        try await expelAgain(widerEstate)
        return (widerReport, widerEstate)
    }

    /// Strangers may have joined before the catalog was there to say who had been expelled.
    private func expelAgain(_ estate: Estate) async throws {
        let known = try directory.state.strangers.read() ?? StrangerList()
        var list = known
        let holders = list.resume(expelling: estate.expelledStrangers, pardoning: estate.pardonedStrangers)
        guard list != known else { return }
        let retirement = NodeRetirement(owner: { nil }, grants: Grants(), absences: nil, in: directory.state)
        for holder in holders { try await retirement.retire(RetiredNode(holder, name: "stranger")) }
        try directory.state.strangers.write(list)
    }

    /// They have to join again, and nobody knows how many they were.
    private static func awaitStrangers(emit: Emit) async throws {
        emit(.note(NoteReport(isWarning: false, isNews: true, text: "waiting 45 seconds for strangers to join again")))
        try await Task.sleep(for: .seconds(45))
    }

    private func rebuild(
        _ request: RecoverRequest, with configuration: Configuration, logger: Logger, emit: @escaping Emit
    ) async throws -> (RecoverReport, Estate) {
        var configuration = configuration
        let gathersStrangers =
            configuration.runsSharedBroker && configuration.strangers.store && !configuration.hostsStrangers
        if gathersStrangers { configuration.strangers.door = .open }
        configuration.owner.enabled = true
        configuration.stores = sources.reduce(configuration.stores) { $0.including($1) }
        var request = request
        let memberWait = Duration.seconds(request.waitSeconds)
        // Once a store has given a catalog, the running node can wait for the members.
        if configuration.runsSharedBroker, !directory.hasCatalog || configuration.stores.isEmpty {
            request.waitSeconds = max(request.waitSeconds, Self.patienceWithFriends)
        }
        while true {
            do {
                let purpose = NodeEnvironment.Purpose.recovery(isRescue: !rescuers.isEmpty)
                return try await Node.with(configuration, for: purpose, logger: logger) { [request] in
                    if !rescuers.isEmpty, let links = $0.network.links {
                        let seconds = request.waitSeconds > 0 ? request.waitSeconds : Self.patienceWithFriends
                        try await Rescue(addresses: rescuers, patience: .seconds(seconds), emit: emit)
                            .connect(links, as: $0.environment.keys.id)
                    }
                    let services = $0.services
                    let owner = try services.owner()
                    for store in owner.context.stores.all
                    where sources.contains(where: { $0.id == store.id.description }) {
                        if let failure = store.failure { throw failure }
                        guard let listing = store.record.failures.of(.listing) else { continue }
                        let text =
                            "store \(store.store.name): \(listing.problem); check it before you give up any snapshot"
                        emit(.note(NoteReport(isWarning: true, isNews: true, text: text)))
                    }
                    try await owner.context.catalog.remember(forgotten: forgotten ?? [])
                    let recovery: @Sendable () async throws -> RecoverReport = {
                        if gathersStrangers { try await Self.awaitStrangers(emit: emit) }
                        let report = try await services.perform(request, emit: emit)
                        try await searchForgotten(in: owner.context, emit: emit)
                        return report
                    }
                    guard let hub = $0.hosting.value?.hub else {
                        return (try await recovery(), try await estate(of: owner))
                    }
                    let host = HostRecovery(
                        hub: hub, owner: owner, wait: memberWait, isForMembersOnly: isForMembersOnly,
                        emit: emit)
                    let report = try await host.run(recovery)
                    return (report, try await estate(of: owner))
                }
            } catch let found as HostRecovery.FabricKeyFound {
                try SecretFile.fabric.write(found.secret, to: directory.fabricKey, replacing: true)
                let text = "a member returned the broker's key; restarting the broker with it"
                emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
            }
        }
    }

    /// - Parameters:
    ///   - isNewMachine: false where the same owner was here before, with its files and its configuration.
    ///   - becomesHost: the machine takes over the lost one's broker.
    ///   - known: what an earlier recovery has taken, if that still awaits sources.
    func inherit(
        _ estate: Estate, after start: RecoveryStart, since known: Inheritance?, isNewMachine: Bool, becomesHost: Bool,
        _ report: inout RecoverReport, emit: Emit
    ) throws {
        guard !configuration.owner.readOnly else { return }
        var sets = configuration.backups
        if let known {
            sets = try inheritChanges(since: known, estate, &report)
            // Snapshots that are new to this machine would count as its own, and release their sets.
            if !isNewMachine, report.headSequence > known.head {
                let scheduled = sets.filter { !$0.schedule.isEmpty }.map(\.name)
                try RestoreHold(in: directory.state).hold(scheduled, after: estate.newestSnapshot)
            }
        } else if let settings = estate.settings {
            let back = SettingsReturn(
                configuration: configuration, given: Set(overriding.map(\.key)), file: file,
                paths: .current(environment: Environment.all()), isBrokerHost: configuration.runsSharedBroker,
                becomesHost: becomesHost)
            (report.settings, sets) = try back.run(settings, merges: isNewMachine)
            if let former = start.former { try withholdChanges(since: former, estate, &report) }
        } else if !estate.hasLastSettings {
            let text =
                "not recovered; they may be in a part of the custody log that no holder returned, so run "
                + "`quloud recover` again when more holders are online"
            emit(OperationEvent(Note(.recoveryGap, subject: "settings", text)))
        }
        // A further recovery may find members that the first did not.
        try AtomicFile.write([], to: Array(directory.rebookingMark.utf8), permissions: 0o600, replacing: true)
        guard isNewMachine else { return }
        let scheduled = sets.filter { !$0.schedule.isEmpty }.map(\.name)
        let hold = RestoreHold(in: directory.state)
        // Of the sets that were here before, those that have been restored stay released.
        let released =
            start.isContinued ? try Set(configuration.backups.map(\.name)).subtracting(hold.heldSets(among: [])) : []
        let held = scheduled.filter { !released.contains($0) }
        try hold.hold(held, after: estate.newestSnapshot)
        report.settings?.heldSets = held
        let grants = Grants(in: directory.state)
        for (node, bytes) in estate.grants where grants.all[node] == nil {
            try grants.set(Grant(bytes: Int64(clamping: bytes)), for: node)
        }
    }

    /// A broker that admits only invited machines fails in ways that say nothing of that.
    func explaining(_ error: any Error) async -> any Error {
        guard error is FabricError, configuration.fabric.nkeySeedFile.isEmpty,
            case .urls(let urls) = configuration.fabric.broker, let url = urls.first,
            await NATSProvider.isByInvitation(url, directory: directory)
        else { return error }
        let address = url.drop { $0 != "/" }.drop { $0 == "/" }
        return Failure(
            .fabricUnreachable, "the broker at \(address) accepts only invited machines",
            hint:
                "get an invite code from the broker host (`quloud invite NAME --replace`), then run "
                + "`quloud join \(Wording.argument(String(address))) CODE --recover`"
        )
    }
}
