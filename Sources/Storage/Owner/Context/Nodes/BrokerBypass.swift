import QuloudCore
import Synchronization

/// For work that can make do with some of the holders: while the broker is away and any holder is linked, requests go
/// to the linked ones, and fail at once for the others.
final class BrokerBypass: Sendable {
    let links: any DirectLinks
    /// For a request while no holder is linked. It waits for a link to return even where nothing waits for the broker.
    let relinking: OutageClock
    fileprivate let partialBroadcasts = Atomic(0)

    init(_ links: any DirectLinks, _ settings: OwnerSettings) {
        self.links = links
        relinking = OutageClock(patience: max(settings.linkPatience, settings.brokerPatience))
    }

    func notePartialBroadcast() { partialBroadcasts.add(1, ordering: .sequentiallyConsistent) }
}

/// A request that could not be made, because the broker is away and the holder has no link. It says nothing about the
/// holder.
struct OutOfReach: Error {}

/// What work may conclude and do while the broker is away.
extension OwnerContext {
    /// For work that goes on with the linked holders.
    package var withoutWaiting: OwnerContext { bypass == nil ? self : bypassingBroker(true) }

    var bypassesBroker: Bool { (fabric as? PatientFabric)?.bypass != nil }

    /// Rises with each broadcast that only the linked holders heard. The silence of the others says nothing about them.
    package var partialBroadcasts: Int { bypass?.partialBroadcasts.load(ordering: .sequentiallyConsistent) ?? 0 }

    /// Whether a request that the broker failed leaves other holders to ask.
    func reachesOthersWithoutBroker() async -> Bool {
        guard bypassesBroker else { return false }
        return await links?.reachesAnyHolder() == true
    }

    /// For what none of the linked holders could do. nil if this context has waited already, or no broker will come.
    var waitingForBroker: OwnerContext? { bypassesBroker && settings.hasBroker ? bypassingBroker(false) : nil }

    /// Whether a request failed only because its holder is out of reach, so that an audit can go on with the others.
    /// If the broker was waited for in vain, no holder had a link, and the audit fails.
    /// - Parameter start: the uptime at which the request was made.
    func isOutOfReach(_ error: any Error, askedAt start: Duration) -> Bool {
        (error as? FabricError)?.isOfBroker == true
            && (time.uptime - start < settings.brokerPatience || settings.brokerPatience == .zero && links != nil)
    }

    /// What `request` returns; nil if it failed only because its holder is out of reach.
    func unlessOutOfReach<Value: Sendable>(_ request: @Sendable () async throws -> Value) async throws -> Value? {
        let start = time.uptime
        do { return try await request() } catch {
            guard isOutOfReach(error, askedAt: start) else { throw error }
            return nil
        }
    }
}
