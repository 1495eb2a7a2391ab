import Glibc
import QuloudDiscovery
import Synchronization
import Testing

/// Follows the states of one node's discovery until it is ended.
private final class Watcher: Sendable {
    private let state = Mutex<LinkDiscovery.State?>(nil)

    func watch(_ tag: String, port: UInt16?) -> Task<Void, Never> {
        Task {
            for await next in LinkDiscovery.states(announcing: LinkRecord(tag: tag), port: port) {
                self.state.withLock { $0 = next }
            }
        }
    }

    var failure: DiscoveryError.Kind? {
        guard case .failure(let error)? = state.withLock({ $0 }) else { return nil }
        return error.kind
    }

    /// Each as "tag port", for the IPv4 addresses on the test's LAN; nil unless discovery works.
    var seen: Set<String>? {
        guard case .success(let sightings)? = state.withLock({ $0 }) else { return nil }
        return Set(sightings.filter { $0.address.starts(with: [10, 77, 0]) }.map { "\($0.record.tag) \($0.port)" })
    }
}

@Suite(.timeLimit(.minutes(10)))
struct LinkDiscoveryTests {
    @Test func aRecordNeedsItsVersionAndAWellFormedTag() {
        func read(_ texts: String...) -> LinkRecord? { LinkRecord(texts: texts.map { Array($0.utf8) }) }
        #expect(read("v=1", "x", "NODE=0123456789abcdef") == LinkRecord(tag: "0123456789abcdef"))
        #expect(read("v=2", "node=0123456789abcdef") == nil)
        #expect(read("v=1", "node=0123456789abcde") == nil)
        #expect(read("v=1", "node=0123456789abcde\n") == nil)
        #expect(read("v=1") == nil)
    }

    @Test(.twoMachines)
    func announcementsAreFollowedOnceTheDaemonRuns() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                let (one, other) = (Watcher(), Watcher())
                let watching = one.watch("1111111111111111", port: nil)
                defer { watching.cancel() }
                try await eventually("the failure") { one.failure == .noDaemon }

                try await machines.startDaemons()
                let type = "_quloud-link._tcp"
                try await machines.announce("garbled", type: type, port: 1001, ["v=1", "node=none"])
                try await machines.announce("remote", type: type, port: 1002, ["v=1", "node=2222222222222222"])
                let announcing = other.watch("3333333333333333", port: 1003)
                let both: Set<String> = ["2222222222222222 1002", "3333333333333333 1003"]
                try await eventually("both nodes") { one.seen == both }

                announcing.cancel()
                let remote: Set<String> = ["2222222222222222 1002"]
                try await eventually("the end of one announcement") { one.seen == remote }
                await machines.stopDaemons()
                try await eventually("the daemon's end") { one.failure == .noDaemon }
            }
        }
    }
}
