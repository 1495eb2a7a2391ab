import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudServices
import QuloudSystem

/// The daemon: both roles as configured, and the control socket, until it is told to stop.
struct NodeDaemon: Sendable {
    let assembly: NodeAssembly
    let services: NodeServices
    /// Serves commands already.
    let control: ControlServer
    let page: PageHost
    let logger: Logger

    func run(stop: @escaping @Sendable () async -> Void, ready: @escaping @Sendable ([String]) -> Void) async throws {
        let twin = await withTaskGroup(of: PresenceClaim?.self) { group -> PresenceClaim? in
            if let holder = assembly.holder, await !begin(holder, in: &group) { return await group.next() ?? nil }
            logger.tell(
                .nodeStarted, "node started\(roles)",
                [
                    .nodeID: .string(assembly.node.description), .owner: .bool(assembly.owner != nil),
                    .holder: .bool(assembly.holder != nil), .dataDirectory: .string(assembly.directory.path),
                ])
            ready(await assembly.provider?.joinLines() ?? [])
            for work in backgroundWork {
                group.addTask {
                    await work()
                    return nil
                }
            }
            group.addTask {
                await stop()
                return nil
            }
            // Whichever task ends first is the one that waits for the signal, or has found a twin: the others run until cancelled.
            let claim = await group.next() ?? nil
            logger.tell(.nodeStopping, "node stopping")
            group.cancelAll()
            return claim
        }
        await control.drain()
        await page.stop()
        logger.tell(.nodeStopped, "node stopped")
        if let twin { throw Self.runsTwice(twin) }
    }

    private var roles: String {
        switch (assembly.owner != nil, assembly.holder != nil) {
        case (true, true): " as owner and holder"
        case (true, false): " as owner"
        case (false, true): " as holder"
        case (false, false): ""
        }
    }

    /// Each runs until cancelled.
    private var backgroundWork: [@Sendable () async -> Void] {
        var work: [@Sendable () async -> Void] = []
        if let owner = assembly.owner {
            let schedule = OwnerSchedule(owner.service) { try RestoreHold(assembly.directory).heldSets(among: $0) }
            work.append { await schedule.run() }
        }
        if let upkeep = RecoveryUpkeep(assembly) { work.append { await upkeep.run(logger) } }
        if let watch = missedWatch { work.append { await watch.run() } }
        if let answering = assembly.answering { work.append { await answering.run(with: services) } }
        if let hub = assembly.hub { work.append { await hub.run() } }
        if let hosting = assembly.hosting {
            work.append { await hosting.run { await Membership(assembly, logger: logger)?.catchUp() } }
        }
        if let membership = Membership(assembly, logger: logger) {
            work.append { await membership.run() }
        }
        if let changes = assembly.linkChanges {
            let watch = LinkWatch(changes: changes, time: SystemTime(), log: logger.noting)
            work.append { await watch.run(isAway: assembly.broker?().isAway == true) }
        }
        if let links = assembly.links { work.append { await links.run() } }
        return work
    }

    /// nil without a command for it.
    private var missedWatch: MissedWatch? {
        let command = assembly.configuration.holder.whenMissed
        guard let context = assembly.holder?.service.context, !command.isEmpty else { return nil }
        return MissedWatch(
            context.absences, time: context.time, since: context.startedAt, command: command, commands: ShellCommands(),
            friends: assembly.friends, logger: logger)
    }

    /// Returns once the holder serves. False when it does not, since another process works with this node's key.
    private func begin(_ holder: HolderRole, in group: inout TaskGroup<PresenceClaim?>) async -> Bool {
        let serves = Promise<Bool>()
        group.addTask {
            let claim = await holder.service.run { serves.fulfil(.success(true)) }
            serves.fulfil(.success(false))
            return claim
        }
        return (try? await serves.value()) ?? false
    }

    private static func runsTwice(_ other: PresenceClaim) -> Failure {
        Failure(
            .locked, "another process is running as node \(other.node.short), with a copy of its node.key",
            hint:
                "stop the other process, or create a new node here with `quloud init` and a different --data-dir")
    }
}
