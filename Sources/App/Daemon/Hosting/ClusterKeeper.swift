import QuloudCore
import QuloudNATS
import QuloudServices
import QuloudSystem

/// Keeps the broker host's own server, and the streams, as the list of co-hosts requires.
struct ClusterKeeper: Sendable {
    let service: ClusterService
    let hub: HubService
    let identity: BrokerIdentity
    let provider: NATSProvider
    let logger: Logger
    /// The generation that the server runs in and has streams for.
    let applied: Latest<ClusterPlan>
    let problem = Latest<String?>(nil)

    /// A restart must not cut off the machine that replaces a co-host while it is still joining.
    private static let joining: Duration = .seconds(10)

    /// Runs until cancelled.
    func run() async {
        let rosters = hub.friends.changes()
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                await followMembers()
                for await _ in rosters where (try? await Task.sleep(for: Self.joining)) != nil { await followMembers() }
            }
            var keeping = Task { await keep() }
            for await _ in service.changes {
                keeping.cancel()
                await keeping.value
                keeping = Task { await keep() }
            }
            keeping.cancel()
            await keeping.value
        }
    }

    private func followMembers() async {
        do { try await service.followMembers() } catch { report(error) }
    }

    /// Only the broker host may create streams, or give them the replicas of a host that came late.
    private func keep() async {
        let plan = await service.plan
        guard plan.name != nil || applied.value.name != nil || problem.value != nil || provider.isClustered else {
            return
        }
        var due = ContinuousClock.now
        repeat {
            do {
                // A cancelled start would leave the network without a broker.
                try await Task { try await regroup(plan) }.value
                problem.set(nil)
                guard due <= .now else { continue }
                try await provider.prepare()
                applied.set(plan)
                guard plan.name != nil else { return }
                due = .now + .seconds(60)
            } catch let error as FabricError where error.isOfBroker {
                // Status tells which hosts are missing.
            } catch { report(error) }
        } while (try? await Task.sleep(for: .seconds(2))) != nil
    }

    private func regroup(_ plan: ClusterPlan) async throws {
        await provider.broker?.tend()
        guard let broker = provider.broker, await !broker.runs(in: plan.name) else { return }
        let names = plan.coHosts.map { hub.friends.name(of: $0.node) ?? $0.node.short }.joined(separator: ", ")
        if problem.value == nil {
            logger.tell(.clusterChanged, "restarting the broker " + (names.isEmpty ? "alone" : "with \(names)"))
        }
        try await broker.restart(in: try identity.part(of: hub.host.node, in: plan))
    }

    private func report(_ error: any Error) {
        let text = Failure(explaining: error).message
        guard !Task.isCancelled, problem.value != text else { return }
        problem.set(text)
        logger.tell(.clusterFailed, "cannot set up the broker cluster", [.error: .string(text)])
    }
}
