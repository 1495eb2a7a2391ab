import QuloudConfiguration
import QuloudCore
import QuloudDiscovery
import QuloudNetwork
import QuloudRuntime
import QuloudSystem

/// A new router can change all addresses on a LAN at once, and then no member knows where the broker host is.
extension Reachability {
    /// Where the broker host may be now, each as `host:port`. Blocks for a moment.
    package static func callHost(of roster: Roster) -> [String] {
        let listed = roster.addresses.compactMap { HostAndPort($0, allowingPortZero: false) }
        guard let former = listed.first(where: { IPAddress(literal: $0.host)?.scope == .privateNetwork }) else {
            return []
        }
        // The caller reports why the known addresses have failed.
        let found = (try? call(for: roster.host, port: former.port).ask()) ?? []
        return found.map { Endpoint($0, port: former.port).description }
    }

    /// Runs until cancelled.
    func answerCalls(on port: UInt16) async {
        do throws(Errno) {
            try await Self.call(for: node, port: port).serve { self.own.isLocal($0) }
        } catch {
            logger.tell(
                .workFailed, "members on the LAN will not find this broker if its address changes",
                [.work: .string("LAN discovery"), .error: .string(error.description)])
        }
    }

    private static func call(for host: NodeID, port: UInt16) -> LANCall {
        LANCall(for: LANNeighbours.record(of: host).tag, port: port)
    }
}
