import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Keeps an owner recoverable, reports where it is not, and finishes what a recovery left to the running node.
struct RecoveryUpkeep: Sendable {
    let owner: OwnerService
    let configuration: Configuration
    let directory: DataDirectory
    let logger: Logger

    /// nil without an owner that may write.
    init?(_ owner: OwnerService?, _ environment: NodeEnvironment) {
        configuration = environment.configuration.value
        guard let owner, !configuration.owner.readOnly else { return nil }
        self.owner = owner
        directory = environment.directory
        logger = environment.logger
    }

    private var settings: [UInt8] { PortableSettings(configuration).stored }

    private var keepsSavedSettings: Bool { directory.keepsSavedSettings(against: configuration) }

    /// The next catalog head takes them along. Status reports them as unsaved until then, also if this fails.
    func proposeSettings() async {
        if !keepsSavedSettings {
            do {
                try await owner.propose(settings: settings)
                try directory.closeInheritance(for: configuration)
            } catch {
                logger.tellFailure(of: "saving the settings", error)
            }
        }
        do { try await owner.proposeRole(in: configuration) } catch {
            logger.tellFailure(of: "saving the role in the network", error)
        }
        await proposeFiles()
        // Those of an earlier release, or from a time when the owner role was not running.
        do {
            let list = try directory.state.strangers.read()
            try await owner.propose(expelled: list?.expelled ?? [], pardoned: list?.pardoned ?? [])
        } catch {
            logger.tellFailure(of: "saving the expelled strangers", error)
        }
    }

    private func proposeFiles() async {
        if !keepsSavedSettings { await owner.proposeFiles(of: configuration) }
    }

    func gaps() async -> [RecoveryGap] {
        do { return try await knownGaps() } catch {
            return [RecoveryGap(.unknown, name: Failure(explaining: error).message)]
        }
    }

    private func knownGaps() async throws -> [RecoveryGap] {
        let scheduled = configuration.backups.filter { !$0.schedule.isEmpty }.map(\.name)
        let snapshots = try await owner.context.catalog.snapshots()
        let waiting = try RestoreHold(in: directory.state).gaps(scheduled: scheduled, among: snapshots)
        // Status names a damaged file by itself.
        let withheld = (try? directory.inheritance.read())?.undecided(in: configuration) ?? [:]
        let unapplied = withheld.sorted { $0.value.title < $1.value.title }.map { id, one in
            RecoveryGap(
                id == Inheritance.unread ? .unread : .withheld, name: one.title, file: directory.recoveredSettings)
        }
        var unsaved = try await owner.recoveryGaps(settings: settings)
        // They wait for that decision, and not for a destination.
        if !unapplied.isEmpty { unsaved.removeAll { $0.kind == .settings } }
        return unsaved + unapplied + (try isBrokerKeyAtRisk ? [RecoveryGap(.brokerKey)] : []) + waiting
    }

    private var isBrokerKeyAtRisk: Bool {
        get throws {
            guard configuration.runsSharedBroker else { return false }
            let book = try directory.state.members.read() ?? HostRecord()
            let keys = owner.context.keys
            return try !book.list.members.isEmpty && book.escrowKeepers(for: keys.headKey).isEmpty
                && FabricKeyEscrow.isNeeded(for: SecretFile.fabric.read(directory.fabricKey), under: keys)
        }
    }

    /// Runs until cancelled.
    func run() async {
        var rebooked: Set<NodeID> = []
        var backoff = Backoff(.seconds(4), upTo: .seconds(600))
        repeat {
            // A token can be replaced without a word to the node.
            await proposeFiles()
            do { try await rebook(besides: &rebooked) } catch {
                logger.tellFailure(of: "renewing recovered leases", error)
            }
            do { try await owner.saveSettings() } catch {
                logger.tellFailure(of: "saving the settings", error)
            }
        } while (try? await Task.sleep(for: backoff.next())) != nil
    }

    /// Not part of the recovery itself: a drill must leave the usage with the machine that is still alive.
    private func rebook(besides done: inout Set<NodeID>) async throws {
        // Until a member has answered, the catalog does not know what it has.
        guard access(directory.rebookingMark, F_OK) == 0, try await !owner.awaitsSources() else { return }
        let context = owner.context
        let holders = Set(try await context.catalog.nextAudits().keys)
        let online = Set(try await Discovery(context).holders().map(\.node))
        for node in holders.intersection(online).subtracting(done) {
            if try await RenewLeases(context).renewAll(at: node, in: context.catalog) { done.insert(node) }
        }
        if holders.isSubset(of: done) { _ = try AtomicFile.remove(Array(directory.rebookingMark.utf8)) }
    }
}
