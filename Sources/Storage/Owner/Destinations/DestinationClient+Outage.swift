import QuloudCore
import QuloudRuntime

/// What work does, and may conclude, while the broker is away.
extension DestinationClient {
    /// For how long this work waits for the broker.
    package var brokerPatience: Duration { policy.goesOnWithStores ? .zero : settings.brokerPatience }

    private var waitsForBroker: Bool { brokerPatience > .zero }

    /// Whether this work can count on peers: there are some, and an outage is waited out.
    var reliesOnPeers: Bool { !settings.isAlone && waitsForBroker }

    /// Whether this work goes on with the linked holders.
    package var bypassesBroker: Bool { fallbackLinks != nil }

    var fallbackLinks: (any DirectLinks)? { policy.goesOnOverLinks || !settings.hasBroker ? network.links : nil }

    var wait: BrokerWait { BrokerWait(network.watch, time: time, patience: brokerPatience, clock: network.outage) }

    /// For what none of the linked holders could do. nil if this work has waited already, or no broker will come.
    package var patientPolicy: RequestPolicy? {
        guard bypassesBroker, settings.hasBroker else { return nil }
        var patient = policy
        patient.goesOnOverLinks = false
        return patient
    }

    /// For work that own stores can do by themselves: if the broker is away now, it is not waited for.
    package func policyWithStores() async -> RequestPolicy {
        guard policy.exportDisk == nil, hasOpenStores() else { return policy }
        var chosen = policy
        if !settings.hasBroker, let links = fallbackLinks {
            // Links stand in for the broker, and are not waited for either.
            chosen.goesOnWithStores = await !links.reachesAnyHolder()
            return chosen
        }
        guard reliesOnPeers else { return policy }
        let answer = try? await time.limit(.seconds(5)) { [network] in try await network.broker.brokerTime() }
        chosen.goesOnWithStores = answer == nil
        return chosen
    }

    /// Runs the peers' part of some work. Nil if they cannot be asked, and the work can go on with own stores.
    func askingPeers<Value: Sendable>(_ part: @Sendable () async throws -> Value) async throws -> Value? {
        do { return try await part() } catch let error as FabricError where error.isOfBroker && hasOpenStores() {
            return nil
        }
    }

    /// Who could not be asked.
    enum Unasked { case somePeers, allPeers }

    /// Nil if the error is not that of an outage.
    func unasked(after error: any Error) async -> Unasked? {
        guard (error as? FabricError)?.isOfBroker == true else { return nil }
        return await fallbackLinks?.reachesAnyHolder() == true ? .somePeers : .allPeers
    }

    /// For callers who should not wait out an outage. Any other error is left for the real work to meet and report.
    package func isBrokerAway(for patience: Duration) async throws -> Bool {
        do {
            return try await time.limit(patience) { try await brokerTime() } == nil
        } catch let error as FabricError {
            try Task.checkCancellation()
            return error.isOfBroker || error == .notConnected
        }
    }

    /// Makes a request to one node. An error of the broker that ends it early is marked as `isOutOfReach`.
    func despiteOutage<Answer: Sendable>(_ request: @Sendable () async throws(FabricError) -> Answer)
        async throws(FabricError) -> Answer
    {
        let start = time.uptime
        do throws(FabricError) {
            guard let links = fallbackLinks else { return try await wait.retrying(request) }
            do throws(FabricError) { return try await request() } catch {
                guard error.isOfBroker, await !links.reachesAnyHolder() else { throw error }
            }
            // A link that returns is waited for even where nothing waits for the broker.
            let patience = policy.goesOnWithStores ? .zero : max(settings.linkPatience, brokerPatience)
            let wait = BrokerWait(network.watch, time: time, patience: patience, clock: network.isolation)
            return try await wait.retrying(request)
        } catch {
            var marked = error
            let isEarly =
                waitsForBroker ? time.uptime - start < brokerPatience : network.links != nil || policy.goesOnWithStores
            marked.leavesOthers = error.isOfBroker && isEarly
            throw marked
        }
    }

    /// Throws when patience with the broker is over.
    func isLinkedBeforeBrokerReturns(_ links: any DirectLinks) async throws(FabricError) -> Bool {
        if await links.reachesAnyHolder() { return true }
        let first = await withTaskGroup(of: Result<Bool, FabricError>.self) { group in
            group.addTask {
                do throws(FabricError) { _ = try await brokerTime() } catch { return .failure(error) }
                return .success(false)
            }
            group.addTask {
                while (try? await time.sleep(for: .seconds(1))) != nil {
                    if await links.reachesAnyHolder() { return .success(true) }
                }
                return .success(false)
            }
            defer { group.cancelAll() }
            return await group.next()
        }
        return try (first ?? .success(false)).get()
    }
}
