import QuloudCore
import QuloudMembership
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudServices

@Suite(.timeLimit(.minutes(10))) struct AdmitTests {
    private final class Guests: Sendable {
        let all = Mutex<[NodeID: Timestamp]>([:])
    }

    private let guests = Guests()
    private let guest = NodeID.numbered(9)

    private func node(port: UInt16? = 4223) -> NodeServices {
        let unused = Failure(.notFound, "this node has no such part")
        let addresses: [LinkAddress] = [.name("home.example", port: 4223), .name("fd00::5", port: 4223)]
        let paths: [NodeID: PeerPath] = [NodeID.numbered(2): .relayed(.unreachable)]
        var node = NodeServices(
            node: .numbered(1), dataDirectory: "/d", isRunning: true, owner: { () throws(Failure) in throw unused },
            openTarget: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openScratch: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openStream: { _ in InMemoryTree() }, openStore: { _ in throw unused }, holderStatus: { nil },
            machineStatus: {
                var status = MachineStatus()
                status.links = LinksStatus(port: port, addresses: addresses, paths: paths, advice: ReachAdvice())
                return status
            })
        node.friends.learn(
            Roster(
                number: 1, issued: Timestamp(seconds: 0), host: .numbered(2), hostName: "hub", addresses: [],
                members: []))
        node.admitGuest = { [guests] id, until in guests.all.withLock { $0[id] = until } }
        node.guests = { [guests] in guests.all.withLock { $0 } }
        return node
    }

    @Test func aGuestIsAdmittedListedAndWithdrawn() async throws {
        let node = node()
        let report = try await node.perform(AdmitRequest(guest.description)) { _ in }
        #expect(report.expiresAt == 604_800_000)
        #expect(report.addresses == ["home.example:4223"])
        #expect(report.localAddresses == ["[fd00::5]:4223"])
        let listed = try await node.perform(FriendsRequest()) { _ in }
        #expect(listed.guests?.map(\.node) == [guest.description])
        #expect(listed.friends.first?.path == .relayed)
        let withdrawn = try await node.perform(AdmitRequest(guest.description, withdraws: true)) { _ in }
        #expect(withdrawn.expiresAt == nil)
        let left = guests.all.withLock { $0 }
        #expect(left.isEmpty)
    }

    @Test func mistakesAdmitNobody() async {
        let attempts: [(NodeServices, AdmitRequest)] = [
            (node(), AdmitRequest(guest.short)), (node(), AdmitRequest(NodeID.numbered(2).description)),
            (node(), AdmitRequest(guest.description, withdraws: true)),
            (node(port: nil), AdmitRequest(guest.description)),
        ]
        for (services, request) in attempts {
            await #expect(throws: Failure.self) { try await services.perform(request, emit: { _ in }) }
        }
        let left = guests.all.withLock { $0 }
        #expect(left.isEmpty)
    }
}
