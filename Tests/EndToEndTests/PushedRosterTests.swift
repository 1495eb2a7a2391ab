import Foundation
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@Suite struct PushedRosterTests {
    /// No command runs on the member, because `quloud friends` would ask the host.
    @Test(.timeLimit(.minutes(10))) func aRunningMemberLearnsNamesAndFollowsAMove() async throws {
        let folder = try TestFolder()
        let settings = ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB"]
        let garden = Node("garden", in: folder, settings)
        let hub = Node("hub", in: folder, settings).with(["QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"])
        try await hub.make("--no-owner", "--no-holder")
        try await hub.start()
        let first = try await hub.run("invite", "garden", "--ticket", "--json").object(InviteReport.self)
        let joined = try await garden.run("join", first.address, first.code, "--data-dir", garden.data, "--no-owner")
        #expect(joined.exit == .code(0), "\(joined)")
        try await garden.start()

        func rename(_ old: String, _ new: String) async throws {
            let renamed = try await hub.run("friends", "rename", old, new)
            #expect(renamed.exit == .code(0), "\(renamed)")
            try await eventually("the member knows that it is \(new)") {
                let roster = try Data(contentsOf: URL(fileURLWithPath: garden.data + "/friends"))
                return roster.range(of: Data(new.utf8)) != nil
            }
        }
        // The request that follows the start may fetch the first name, but not the second.
        try await rename("garden", "orchard")
        try await rename("orchard", "meadow")

        let address = "127.0.0.1:\(try NATSServerProcess.freePort())"
        #expect(try await hub.run("hub", "move", address).exit == .code(0))
        let second = try await hub.run("invite", "shed", "--ticket", "--json").object(InviteReport.self)
        #expect(second.address == address)
        #expect(second.warning != nil)
        #expect(second.otherAddresses == [first.address])
        try await eventually("the member knows the address") { garden.log.contains("the broker has a new address") }
        await hub.stop()
        let moved = hub.with(["QULOUD_BROKER_LISTEN": address])
        try await moved.start()
        try await eventually("the member has followed") { garden.log.contains("reconnected to the broker") }
        #expect(!garden.log.contains("configuration reloaded"))
        await garden.stop()
        await moved.stop()
    }
}
