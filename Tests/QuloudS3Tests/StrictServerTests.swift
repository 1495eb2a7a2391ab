import Foundation
import QuloudCore
import QuloudS3
import QuloudSystem
import QuloudTestKit
import Testing

/// Servers that refuse a request because of other requests, or lose what they have confirmed.
@Suite(.serialized, .enabled(if: RemoteServer.areInstalled, "rclone or the servers for it are not installed"))
struct StrictServerTests {
    /// Skips the sleeps that `isAwaited` picks, and runs `relent` instead. Otherwise it stands still.
    private struct RelentingTime: TimeSource {
        let isAwaited: @Sendable (Duration) -> Bool
        let relent: @Sendable () async throws -> Void
        let skipped = Latest(Duration.zero)
        var now: Timestamp { PassingTime().now }
        var uptime: Duration { skipped.value }

        func sleep(for duration: Duration) async throws {
            guard isAwaited(duration) else { return try await Task.sleep(for: duration) }
            try await relent()
            skipped.update { $0 += duration }
        }
    }

    @Test func aWriteThatIsDeniedAmongOthersIsRepeatedAlone() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let unfinished = server.folder + "/data/store/tmp"
            let time = RelentingTime(isAwaited: { $0 < .seconds(1) }, relent: { chmod(unfinished, 0o755) })
            let medium = try server.medium(time: time)
            defer { medium.close() }
            try await medium.write([0], as: "heads/0")
            #expect(chmod(unfinished, 0o555) == 0)
            await #expect(throws: BlobStoreError.self) { try await medium.write([9], as: "heads/9") }
            try await withThrowingDiscardingTaskGroup { group in
                for number: UInt8 in 1...3 { group.addTask { try await medium.write([number], as: "heads/\(number)") } }
            }
            #expect(try await medium.names(in: "heads") == ["0", "1", "2", "3"])
        }
    }

    @Test(arguments: [nil, "3", "19"]) func filesThatAnUnseenPowerCutHasEmptiedFailTheNextCheck(lost: String?)
        async throws
    {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let time = RelentingTime(isAwaited: { _ in false }, relent: {})
            let medium = try server.medium(time: time)
            defer { medium.close() }
            for number in 0..<20 {
                if number == 4 { time.skipped.update { $0 += .seconds(40) } }
                try await medium.write([1, 2, 3], as: "heads/\(number)")
            }
            try await medium.remove("heads/18")
            try await medium.write([1], as: "heads/17")
            if let lost { #expect(truncate(server.folder + "/data/store/heads/" + lost, 0) == 0) }
            time.skipped.update { $0 += .seconds(60) }
            if lost != nil {
                let error = await #expect(throws: BlobStoreError.self) { try await medium.identity() }
                #expect(error?.description.contains("power cut") == true)
            }
            #expect(try await medium.identity() == nil)
        }
    }

    @Test func aRefusedConnectionPointsToTheFirewall() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let medium = try server.medium()
            defer { medium.close() }
            try await server.obey("stop")
            await expectAbsent(saying: "firewall") { try await medium.identity() }
        }
    }
}
