import Glibc
import QuloudDiscovery
import Testing

@Suite(.serialized, .timeLimit(.minutes(10)))
struct DiscoveryTests {
    /// Longer than the time limit, for searches that must end early.
    private static let endless = Duration.seconds(3600)

    /// What both calls throw.
    private static func refusals() async -> [DiscoveryError.Kind?] {
        var kinds: [DiscoveryError.Kind?] = []
        do throws(DiscoveryError) {
            _ = try await InvitationSearch.find(number: 7, within: DiscoveryTests.endless)
            kinds.append(nil)
        } catch {
            kinds.append(error.kind)
            #expect(error.description.hasSuffix("specify the address that `quloud invite` shows"))
        }
        do throws(DiscoveryError) {
            _ = try await InvitationBeacon(number: 7, port: 4222)
            kinds.append(nil)
        } catch {
            kinds.append(error.kind)
        }
        return kinds
    }

    @Test func withoutDBusBothFailAtOnceAndQuietly() async throws {
        let ended = await #expect(processExitsWith: .success, observing: [\.standardErrorContent]) {
            setenv("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=/no/such/bus", 1)
            #expect(await DiscoveryTests.refusals() == [.noDaemon, .noDaemon])
        }
        #expect(ended.map { String(decoding: $0.standardErrorContent, as: UTF8.self) } == "")
    }

    @Test(.twoMachines)
    func withoutADaemonBothFailAtOnceAndQuietly() async throws {
        let ended = await #expect(processExitsWith: .success, observing: [\.standardErrorContent]) {
            try await TwoMachines.with { _ in
                #expect(await DiscoveryTests.refusals() == [.noDaemon, .noDaemon])
            }
        }
        #expect(ended.map { String(decoding: $0.standardErrorContent, as: UTF8.self) } == "")
    }

    private static func find(_ number: Int = 7, within time: Duration = .seconds(5)) async throws -> Set<String> {
        Set(try await InvitationSearch.find(number: number, within: time))
    }

    @Test(.twoMachines)
    func aGuestFindsAllHostsOfItsNumberAndNobodyElse() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                try await machines.startDaemons()
                try await machines.announce("another number", port: 1001, ["v=2", "invite=8"])
                try await machines.announce("another version", port: 1002, ["v=1", "invite=7"])
                try await machines.announce("nothing", port: 1003, [])
                #expect(try await DiscoveryTests.find(within: .seconds(1)) == [])

                try await machines.announce("a.strange\\näme % [1]", port: 1004, ["v=2", "invite=7"])
                let remote: Set = ["10.77.0.2:1004", "[fd77::2]:1004"]
                #expect(try await !DiscoveryTests.find(within: DiscoveryTests.endless).isDisjoint(with: remote))
                try await eventually("the other machine") { try await DiscoveryTests.find() == remote }

                let beacon = try await InvitationBeacon(number: 7, port: 1005)
                let own: Set = ["10.77.0.1:1005", "[fd77::1]:1005", "127.0.0.1:1005", "[::1]:1005"]
                try await eventually("both machines") { try await DiscoveryTests.find() == remote.union(own) }
                beacon.end()
                try await eventually("the other machine again") { try await DiscoveryTests.find() == remote }
            }
        }
    }

    @Test(.twoMachines)
    func aNameThatSomebodyHasIsLeftToThem() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                try await machines.startDaemons()
                // Of another machine, which shows after a while; and of this one, which the daemon refuses at once.
                try await machines.announce("Quloud invitation 7", port: 1001, ["v=2", "invite=7"])
                try await machines.announce("Quloud invitation 7 #2", port: 1002, ["v=2", "invite=7"], on: .here)
                let beacons = [
                    try await InvitationBeacon(number: 7, port: 1003),
                    try await InvitationBeacon(number: 7, port: 1004),
                ]
                let expected: Set = ["10.77.0.2:1001", "10.77.0.1:1002", "10.77.0.1:1003", "10.77.0.1:1004"]
                try await eventually("all four") { try await DiscoveryTests.find().isSuperset(of: expected) }
                withExtendedLifetime(beacons) {}
            }
        }
    }

    @Test(.twoMachines)
    func anAnnouncementOutlivesTheDaemonButNotItsBeacon() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                try await machines.startDaemons()
                var beacon: InvitationBeacon? = try await InvitationBeacon(number: 7, port: 1001)
                try await eventually("the announcement") { try await DiscoveryTests.find().contains("10.77.0.1:1001") }
                await machines.stopDaemons()
                #expect(await DiscoveryTests.refusals() == [.noDaemon, .noDaemon])
                try await machines.startDaemons()
                try await eventually("it again") { try await DiscoveryTests.find().contains("10.77.0.1:1001") }
                withExtendedLifetime(beacon) {}
                beacon = nil
                try await eventually("its end") { try await DiscoveryTests.find(within: .seconds(1)) == [] }
            }
        }
    }

    @Test(.twoMachines)
    func nobodyWaitsForADaemonThatDoesNotAnswer() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                try await machines.startDaemons()
                machines.freezeDaemon()
                let errors = [
                    await #expect(throws: DiscoveryError.self) {
                        try await InvitationSearch.find(number: 7, within: .seconds(1))
                    },
                    await #expect(throws: DiscoveryError.self) { try await InvitationBeacon(number: 7, port: 1001) },
                ]
                #expect(errors.map { $0?.kind } == [.silent, .silent])
                machines.thawDaemon()
                // What was given up is not announced later.
                #expect(try await DiscoveryTests.find(within: .seconds(3)) == [])
            }
        }
    }

    @Test(.twoMachines)
    func aCancelledSearchEndsAtOnce() async throws {
        await #expect(processExitsWith: .success) {
            try await TwoMachines.with { machines in
                try await machines.startDaemons()
                let search = Task { try await InvitationSearch.find(number: 7, within: DiscoveryTests.endless) }
                try await Task.sleep(for: .milliseconds(200))
                search.cancel()
                #expect(try await search.value == [])
            }
        }
    }
}
