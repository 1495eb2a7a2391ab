import QuloudConfiguration
import QuloudCore
import QuloudDiscovery

extension QuloudNode {
    /// Joins at `address`, or without one wherever the invitation is open on the local network. Whoever announces the number may be a
    /// stranger: only one that cannot be reached leads to the next, since a code is good for one guess.
    package static func join(
        anyOf address: HostAndPort?, with code: InviteCode, _ configuration: Configuration,
        overriding: [ConfigurationOverride], configurationFile: String, isForRecovery: Bool, isForced: Bool = false
    ) async throws -> Joined {
        var hosts = if let address { [address] } else { try await hosts(inviting: code.number) }
        while true {
            do {
                return try await join(
                    hosts.removeFirst(), with: code, configuration, overriding: overriding,
                    configurationFile: configurationFile, isForRecovery: isForRecovery, isForced: isForced)
            } catch let failure as Failure where failure.kind == .fabricUnreachable && !hosts.isEmpty {}
        }
    }

    /// Where an invitation with this number is open on the local network: addresses to try one after the other.
    ///
    /// - Throws: `Failure`.
    package static func hosts(inviting number: UInt16) async throws(Failure) -> [HostAndPort] {
        let found: [String]
        do throws(DiscoveryError) {
            found = try await InvitationSearch.find(number: Int(number), within: .seconds(5))
        } catch {
            throw Failure(
                .usage, "cannot search the local network: \(error.description)", hint: "quloud join ADDRESS CODE")
        }
        let hosts = found.compactMap { HostAndPort($0, allowingPortZero: false) }
        guard hosts.isEmpty else { return hosts }
        throw Failure(
            .notFound, "no open invitation with number \(number) found on the local network",
            hint: "check the number; if the broker host is not on your local network, run `quloud join ADDRESS CODE`")
    }
}
