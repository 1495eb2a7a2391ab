import QuloudCore
import QuloudDiscovery
import QuloudServices

extension QuloudNode {
    /// Where an invitation with this number is open on the local network: addresses to try one after the other.
    ///
    /// - Throws: `Failure`.
    package static func hosts(inviting number: UInt16) async throws(Failure) -> [HostAndPort] {
        let found: [String]
        do throws(DiscoveryError) {
            found = try await InvitationSearch.find(number: Int(number), within: .seconds(5))
        } catch {
            throw Failure(.usage, error.description, hint: "quloud join ADDRESS CODE")
        }
        let hosts = found.compactMap { HostAndPort($0, allowingPortZero: false) }
        guard hosts.isEmpty else { return hosts }
        throw Failure(
            .notFound, "nobody on this network has an open invitation \(number)",
            hint: "is the number right? Where the friend is in another network, give the address, too")
    }
}
