import Dispatch
import Synchronization

/// The changing addresses of one broker, of which a member can usually reach only some.
///
/// libnats keeps the list that it began with, waits for each silent address in turn, and reports the last one's error.
/// A connection with routes therefore races the addresses at every connect, and gives the library only the winner.
package final class BrokerRoutes: Sendable, Equatable {
    private let preferred: @Sendable () -> String?
    private let alternatives: @Sendable () -> [String]
    private let search: @Sendable () -> [String]
    private let avoidsPreferred = Atomic(false)

    /// As in RFC 8305. Where the configured address works, no other is dialled.
    private static var headStart: DispatchTimeInterval { .milliseconds(250) }
    private static var retryPause: DispatchTimeInterval { .seconds(1) }
    /// Another household may run anything at a private address, even a broker.
    private static let errorsOfStrangers: [NATSError.Kind] = [
        .badSettings, .unknownHost, .connectionRefused, .unreachable, .notNATS, .tlsFailed, .tlsNotOffered,
    ]

    /// The first two closures are called at every connect.
    /// - Parameters:
    ///   - alternatives: returns the URLs to try after the configured ones.
    ///   - preferred: returns the URL of a server on this machine, which is tried first.
    ///   - search: may block, and returns more URLs when all others have failed.
    package init(
        alternatives: @escaping @Sendable () -> [String], preferred: @escaping @Sendable () -> String? = { nil },
        search: @escaping @Sendable () -> [String] = { [] }
    ) {
        self.alternatives = alternatives
        self.preferred = preferred
        self.search = search
    }

    /// Moves the connections off the server on this machine, or back to it.
    package func avoidPreferred(_ avoids: Bool) {
        if avoidsPreferred.exchange(avoids, ordering: .relaxed) != avoids { reconnect() }
    }

    /// Makes the connections with these routes choose their address again.
    package func reconnect() { SilenceWatch.shared.cut(using: self) }

    package static func == (left: BrokerRoutes, right: BrokerRoutes) -> Bool { left === right }

    /// Each URL once, the configured ones first.
    package func urls(after configured: [String]) -> [String] {
        var known: Set<String> = []
        return (configured + alternatives()).filter { known.insert($0).inserted }
    }

    /// Calls `attempt` for each address at which a broker greets, until one succeeds. Blocks.
    /// - Parameter attempt: gets `settings` with that one URL.
    /// - Throws: the broker's refusal, or else the error of the first configured address.
    func connect(
        _ settings: NATSSettings, attempt: (NATSSettings, NATSServerInfo) throws(NATSError) -> Void
    ) throws(NATSError) {
        let own = avoidsPreferred.load(ordering: .relaxed) ? nil : preferred()
        var urls = urls(after: [own].compactMap(\.self) + settings.urls)
        var hasSearched = false
        let probes = Probes(timeout: settings.connectTimeout)
        var untried = urls[...]
        var refused: [String] = []
        var failures: [String: NATSError] = [:]
        while failures.count < urls.count {
            if let url = untried.popFirst() { probes.start(url) }
            guard let probe = probes.next(within: untried.isEmpty ? Self.retryPause : Self.headStart) else {
                // A broker that is restarting must not wait for the silent addresses to time out.
                for url in refused { probes.start(url) }
                refused = []
                continue
            }
            var single = settings
            single.urls = [probe.url]
            do throws(NATSError) {
                return try attempt(single, try probe.greeting.get())
            } catch {
                // A co-host that was off may not know of a new member yet.
                let isCoHost = !settings.urls.contains(probe.url) && (try? probe.greeting.get())?.cluster != nil
                guard isCoHost || Self.errorsOfStrangers.contains(error.kind) else { throw error }
                failures[probe.url] = error
                if error.kind == .connectionRefused { refused.append(probe.url) }
            }
            guard failures.count == urls.count, !hasSearched else { continue }
            hasSearched = true
            let found = search().filter { failures[$0] == nil }
            urls += found
            untried += found
        }
        throw Self.explain(failures, of: self.urls(after: settings.urls))
    }

    private static func explain(_ failures: [String: NATSError], of urls: [String]) -> NATSError {
        guard let first = urls.first, let error = failures[first] else {
            return NATSError(.badSettings, "connect to", "broker", detail: "no address given")
        }
        let others = urls.dropFirst().compactMap { (try? BrokerAddress($0))?.description }
        guard !others.isEmpty else { return error }
        let details = [error.detail, "also tried " + others.joined(separator: ", ")].filter { !$0.isEmpty }
        return NATSError(error.kind, error.operation, error.subject, detail: details.joined(separator: "; "))
    }
}

/// Greets addresses side by side. A probe that is no longer awaited ends with its timeout.
private final class Probes: Sendable {
    struct Probe: Sendable {
        let url: String
        let greeting: Result<NATSServerInfo, NATSError>
    }

    private let timeout: Duration
    private let finished = Mutex<[Probe]>([])
    private let arrivals = DispatchSemaphore(value: 0)

    init(timeout: Duration) { self.timeout = timeout }

    func start(_ url: String) {
        DispatchQueue(label: "quloud.nats.probe").async { [self] in
            let greeting = Result { () throws(NATSError) -> NATSServerInfo in
                try InfoProbe.greet(BrokerAddress(url), timeout: timeout)
            }
            let probe = Probe(url: url, greeting: greeting)
            finished.withLock { $0.append(probe) }
            arrivals.signal()
        }
    }

    func next(within time: DispatchTimeInterval) -> Probe? {
        guard arrivals.wait(timeout: .now() + time) == .success else { return nil }
        return finished.withLock { $0.removeFirst() }
    }
}
