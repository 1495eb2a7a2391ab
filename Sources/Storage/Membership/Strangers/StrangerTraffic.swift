import QuloudCore
import Synchronization

/// Limits what all but members move through the broker, in total and each, and how long they stay without a login.
///
/// TLS hides who logs in, so a new connection may move enough for its login, and then waits until the server has told.
package final class StrangerTraffic: Sendable {
    /// Bytes a second in each direction; nil for no limit.
    package typealias Rate = @Sendable () -> Double?

    /// Who has logged in on so many of the newest connections, by the port that each comes from.
    package typealias Clients = @Sendable (_ newest: Int) async throws -> [UInt16: BrokerClient]

    /// Counts for as long as somebody keeps it.
    package final class Connection: Sendable {
        fileprivate let number: Int
        fileprivate let port: UInt16
        fileprivate let since: Duration
        fileprivate let close: @Sendable () -> Void
        fileprivate let user = Latest<User?>(nil)
        fileprivate let moved = Atomic(0)

        fileprivate init(number: Int, port: UInt16, since: Duration, close: @escaping @Sendable () -> Void) {
            self.number = number
            self.port = port
            self.since = since
            self.close = close
        }

        package var standing: Occupant.Standing {
            switch user.value?.client {
            case nil: .unknown
            case .visitor: .guest
            case .stranger, .alias: .stranger
            case .member: .member
            }
        }

        fileprivate var isUnproved: Bool { standing == .unknown || standing == .guest }
    }

    fileprivate struct User {
        let client: BrokerClient
        let limits: [LinkLimits]
    }

    private struct Entry { weak var connection: Connection? }

    private let time: any TimeSource
    private let total: LinkLimits
    private let each: Rate
    /// All visitors together count as one stranger.
    private let visitors: LinkLimits
    private let entries = Latest<(all: [Entry], count: Int)>(([], 0))

    static let loginBytes = 16 << 10
    /// A node uses five, and as many again for a restore beside its daemon.
    static let connectionsEach = 12
    static let visitMax: Duration = .seconds(30)

    package init(total: @escaping Rate, each: @escaping Rate, time: any TimeSource) {
        self.time = time
        self.total = LinkLimits(up: RateLimit(time, rate: total), down: RateLimit(time, rate: total))
        self.each = each
        visitors = LinkLimits(up: RateLimit(time, rate: each), down: RateLimit(time, rate: each))
    }

    /// - Parameter port: that the server sees it come from.
    package func open(port: UInt16, close: @escaping @Sendable () -> Void) -> Connection {
        let connection = Connection(number: entries.value.count, port: port, since: time.uptime, close: close)
        entries.update {
            $0.all.removeAll { $0.connection == nil }
            $0.all.append(Entry(connection: connection))
            $0.count += 1
        }
        return connection
    }

    /// How many bytes may pass before they are paid for; nil for any number.
    package func allowance(of connection: Connection) -> Int? {
        guard let user = connection.user.value else { return Self.loginBytes }
        return user.limits.compactMap { $0.up.rate() }.min().map { Int(min($0 / 20, 1e9)) }
    }

    /// Returns when more may follow.
    package func pay(_ bytes: Int, on connection: Connection, isUp: Bool) async {
        // A flood of other visitors must not hold up one that joins.
        if connection.isUnproved {
            guard connection.moved.add(bytes, ordering: .relaxed).newValue > Self.loginBytes else { return }
            // If the server does not tell, it goes on at the strangers' pace.
            let patience = max(.zero, connection.since + .seconds(5) - time.uptime)
            _ = try? await time.limit(patience) { try await connection.user.wait { $0 != nil } }
        }
        for limits in connection.user.value?.limits ?? [total] where !Task.isCancelled {
            try? await (isUp ? limits.up : limits.down).pass(bytes)
        }
    }

    /// Asks the broker about new connections, until cancelled.
    package func run(asking clients: Clients, note: @Sendable (Note) -> Void) async {
        var failures = 0
        while (try? await entries.wait { _ in live.contains(where: \.isUnproved) }) != nil {
            guard (try? await time.sleep(for: .milliseconds(200))) != nil else { return }
            do {
                try await identify(asking: clients)
                failures = 0
            } catch {
                failures += 1
                if failures == 25 {
                    note(
                        Note(
                            .brokerDelayed, "cannot tell members from strangers, so new connections are slow: \(error)")
                    )
                }
            }
            closeExcess(isInformed: failures == 0)
        }
    }

    private var live: [Connection] { entries.value.all.compactMap(\.connection) }

    private func identify(asking ask: Clients) async throws {
        let unknown = live.filter { $0.user.value == nil }
        guard let oldest = unknown.first else { return }
        // The host's own connections, and those that come meanwhile, are newer too.
        let clients = try await ask(entries.value.count - oldest.number + 16)
        for connection in unknown {
            if let client = clients[connection.port] { connection.user.set(user(client)) }
        }
    }

    private func user(_ client: BrokerClient) -> User {
        switch client {
        case .member: return User(client: client, limits: [])
        case .alias: return User(client: client, limits: [total])
        case .visitor: return User(client: client, limits: [visitors, total])
        case .stranger:
            let own = LinkLimits(up: RateLimit(time, rate: each), down: RateLimit(time, rate: each))
            return live.compactMap(\.user.value).first { $0.client == client }
                ?? User(client: client, limits: [own, total])
        }
    }

    /// The oldest go, which a stranger that has lost its line leaves behind.
    /// - Parameter isInformed: the server has just answered, so a client that is still unknown has not logged in.
    private func closeExcess(isInformed: Bool) {
        for (client, all) in Dictionary(grouping: live, by: { $0.user.value?.client }) {
            if case .stranger = client {
                for connection in all.dropLast(Self.connectionsEach) { connection.close() }
            } else if client == .visitor || client == nil && isInformed {
                for connection in all where time.uptime - connection.since > Self.visitMax { connection.close() }
            }
        }
    }
}
