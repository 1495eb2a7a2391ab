import QuloudCore
import QuloudCrypto
import QuloudMembership
import Testing

@testable import QuloudServices

@Suite struct HostChangeTests {
    private let three = ["hub", "garden", "attic"]
    private let four = ["hub", "garden", "attic", "shed"]

    private func status(_ names: [String], offline: String? = nil) -> HubStatus {
        var status = HubStatus()
        status.hosts = names.map {
            .init(name: $0, node: NodeID(Bytes32()), address: "", state: $0 == offline ? .offline : .online)
        }
        (status.isWorking, status.replicas) = (true, min(3, names.count { $0 != offline }))
        return status
    }

    @Test func aChangeWaitsForAHostThatItRestarted() {
        let change = HostChange(adding: ["shed"], to: status(three))
        #expect(change.isFormed(status(four, offline: "attic")))
        #expect(!change.isComplete(status(four, offline: "attic")))
        #expect(change.isComplete(status(four)))
    }

    @Test func aChangeDoesNotWaitForAHostThatWasOff() {
        let change = HostChange(adding: ["shed"], to: status(three, offline: "attic"))
        #expect(change.isComplete(status(four, offline: "attic")))
    }

    @Test func aClusterWithoutItsNewHostHasNotFormed() {
        #expect(!HostChange(adding: ["shed"], to: status(three)).isFormed(status(four, offline: "shed")))
    }

    @Test func onlyServersWithNothingInTheirWayAreStuck() {
        let change = HostChange(adding: ["garden", "attic"], to: status(["hub"]))
        var leaderless = status(three)
        (leaderless.isWorking, leaderless.replicas) = (false, 0)
        for index in leaderless.hosts.indices { leaderless.hosts[index].state = .behind }
        #expect(change.isStuck(leaderless))
        var blocked = leaderless
        blocked.hosts[2].problem = "no route to garden"
        #expect(!change.isStuck(blocked))
        #expect(!change.isStuck(status(three, offline: "attic")))
        #expect(!change.isStuck(status(three)))
    }

    @Test func aFirewallIsBlamedOnlyIfAHostIsOutOfReach() {
        let change = HostChange(adding: ["garden", "attic"], to: status(["hub"]))
        var leaderless = status(three)
        (leaderless.isWorking, leaderless.replicas) = (false, 0)
        #expect(change.failure(leaderless).hint?.contains("try again") == true)
        #expect(change.failure(status(three, offline: "attic")).hint?.contains("firewalls") == true)
    }

    @Test func aRemovalWaitsOnlyForTheHostsThatRemain() {
        let change = HostChange(adding: [], to: status(four + ["barn"]))
        #expect(!change.isComplete(status(four, offline: "attic")))
        #expect(change.isComplete(status(four)))
        #expect(change.isComplete(status(["hub"])))
    }
}
