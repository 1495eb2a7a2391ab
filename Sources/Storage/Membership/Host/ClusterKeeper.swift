import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Keeps the broker host's own server, and the streams, as the list of co-hosts requires.
struct ClusterKeeper: Sendable {
    let service: ClusterService
    let broker: any HostedBroker
    let context: MembershipContext
    /// The generation that the server runs in and has streams for.
    let applied: Latest<ClusterPlan>
    let problem = Latest<String?>(nil)

    /// A restart must not cut off the machine that replaces a co-host while it is still joining.
    private static let joining: Duration = .seconds(10)

    /// Runs until cancelled.
    func run() async {
        let rosters = context.friends.current.changes()
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                await followMembers()
                for await _ in rosters where await context.pause(Self.joining) { await followMembers() }
            }
            group.addTask { await awaitRepair() }
            await service.generation.follow { _ in await keep() }
        }
    }

    private func followMembers() async {
        do { try await service.followMembers() } catch { report(error) }
    }

    /// Brings the cluster back if its damaged file is restored.
    private func awaitRepair() async {
        while await context.pause(.seconds(5)) {
            do {
                if let saved = try context.state.cluster.read(), await service.list.generation.isZero {
                    try await service.revert(to: saved)
                }
                return
            } catch { continue }
        }
    }

    /// Only the broker host may create streams, or give them the replicas of a host that came late.
    private func keep() async {
        let plan = await service.plan
        guard plan.name != nil || applied.value.name != nil || problem.value != nil || broker.isClustered else {
            return
        }
        var due = context.time.uptime
        repeat {
            do {
                // A cancelled start would leave the network without a broker.
                try await Task { try await regroup(plan) }.value
                problem.set(nil)
                guard due <= context.time.uptime else { continue }
                try await broker.prepareStreams()
                applied.set(plan)
                guard plan.name != nil else { return }
                due = context.time.uptime + .seconds(60)
            } catch let error as FabricError where error.isOfBroker {
                // Status tells which hosts are missing.
            } catch { report(error) }
        } while await context.pause(.seconds(2))
    }

    private func regroup(_ plan: ClusterPlan) async throws {
        guard await !broker.runs(in: plan.name) else { return }
        let names = plan.coHosts.map { context.friends.name(of: $0.node) ?? $0.node.short }.joined(separator: ", ")
        if problem.value == nil {
            context.logger.tell(.clusterChanged, "restarting the broker " + (names.isEmpty ? "alone" : "with \(names)"))
        }
        try await broker.restart(in: plan)
    }

    private func report(_ error: any Error) {
        let text = Failure(explaining: error).message
        guard !Task.isCancelled, problem.value != text else { return }
        problem.set(text)
        context.logger.tell(.clusterFailed, "cannot set up the broker cluster", because: error)
    }
}
