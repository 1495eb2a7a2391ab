import Glibc
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudServices
import QuloudSystem

/// Keeps an owner recoverable, reports where it is not, and finishes what a recovery left to the running node.
struct RecoveryUpkeep: Sendable {
    private let owner: OwnerService
    private let configuration: Configuration
    private let directory: DataDirectory

    /// nil without an owner that may write.
    init?(_ assembly: NodeAssembly) {
        guard let owner = assembly.owner?.service, !assembly.configuration.owner.readOnly else { return nil }
        (self.owner, configuration, directory) = (owner, assembly.configuration, assembly.directory)
    }

    private var settings: [UInt8] { PortableSettings(configuration).stored }

    /// The next catalog head takes them along. Status reports them as unsaved until then, also if this fails.
    func proposeSettings(_ logger: Logger) async {
        do { try await owner.propose(settings: settings) } catch { tell(error, "saving the settings", logger) }
    }

    func gaps() async -> [RecoveryGap] {
        do { return try await knownGaps() } catch {
            return [RecoveryGap(.unknown, name: Failure(explaining: error).message)]
        }
    }

    private func knownGaps() async throws -> [RecoveryGap] {
        let held = try RestoreHold(directory).heldSets(among: try await owner.context.catalog.snapshots())
        let waiting = configuration.backups.filter { !$0.schedule.isEmpty && held.contains($0.name) }
        return try await owner.recoveryGaps(settings: settings)
            + (try isBrokerKeyAtRisk ? [RecoveryGap(.brokerKey)] : [])
            + waiting.map { RecoveryGap(.awaitingRestore, name: $0.name) }
    }

    private var isBrokerKeyAtRisk: Bool {
        get throws {
            guard configuration.runsSharedBroker else { return false }
            let (book, keys) = (try MemberFile(directory).read(), owner.context.keys)
            return try !book.list.members.isEmpty && book.escrowKeepers(for: keys.headKey).isEmpty
                && FabricKeyEscrow.isNeeded(for: SecretFile.fabric.read(directory.fabricKey), under: keys)
        }
    }

    /// Runs until cancelled.
    func run(_ logger: Logger) async {
        var (rebooked, pause): (Set<NodeID>, Duration) = ([], .seconds(2))
        repeat {
            do { try await rebook(besides: &rebooked) } catch { tell(error, "renewing recovered leases", logger) }
            do {
                // The recovery may be a drill, and a new head would put the original machine behind.
                let snapshots = try await owner.context.catalog.snapshots()
                if try !RestoreHold(directory).isUntouched(among: snapshots) { try await owner.saveForRecovery() }
            } catch is HistoryError {
                // Status reports it, and nothing can be saved until it is resolved.
            } catch {
                tell(error, "saving the settings", logger)
            }
            pause = min(pause * 2, .seconds(600))
        } while (try? await Task.sleep(for: pause)) != nil
    }

    /// Not part of the recovery itself: a drill must leave the usage with the machine that is still alive.
    private func rebook(besides done: inout Set<NodeID>) async throws {
        guard access(directory.rebookingMark, F_OK) == 0 else { return }
        let context = owner.context
        let holders = Set(try await context.catalog.nextAudits().keys)
        let online = Set(try await Discovery(context).holders().map(\.node))
        for node in holders.intersection(online).subtracting(done) {
            if try await RenewLeases(context).renewAll(at: node, in: context.catalog) { done.insert(node) }
        }
        if holders.isSubset(of: done) { _ = try AtomicFile.remove(Array(directory.rebookingMark.utf8)) }
    }

    private func tell(_ error: any Error, _ work: String, _ logger: Logger) {
        guard !Task.isCancelled else { return }
        logger.tell(
            .workFailed, "\(work) failed", [.work: .string(work), .error: .string(Failure(explaining: error).message)])
    }
}

extension Configuration {
    /// Whether this node runs a broker that invited members use.
    var runsSharedBroker: Bool { fabric.broker == .embedded && broker.isShared }
}
