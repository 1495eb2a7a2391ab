import Foundation
import Glibc
import QuloudDaemon
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// The program over lines as people have them at home.
@Suite(.longForm, .serialized, .timeLimit(.minutes(20))) struct SlowLinkTests {
    /// `QULOUD_SLOW_LINK=1`: 20 MB over 1 Mbit/s with 300 ms there and back. Else a few over a line as much faster.
    private static let isLong = ProcessInfo.processInfo.environment["QULOUD_SLOW_LINK"] != nil
    private static var megabytes: Int { isLong ? 20 : 5 }
    private static var line: LinkProxy.Line {
        let speed = isLong ? 125_000 : 400_000
        return LinkProxy.Line(up: speed, down: 2_000_000, delay: .milliseconds(150))
    }

    /// A large file goes through, slowly; after a cut in the middle of it the rest is sent, not all of it again; and what was
    /// cut short by a kill is not sent again either.
    @Test func aLargeFileGoesThroughASlowLink() async throws {
        try await Trial.run { trial in
            try await Fleet.with(holders: 2, quorum: 2, login: .password) { fleet in
                try await fleet.withOwnerBehindLine { try await send(trial, fleet, $0, over: $1) }
            }
        }
    }

    private func send(_ trial: Trial, _ fleet: Fleet, _ owner: Node, over proxy: LinkProxy) async throws {
        proxy.set { $0 = Self.line }
        let source = fleet.folder.path + "/source"
        guard mkdir(source, 0o755) == 0 else { throw Failure("cannot make \(source)") }
        let bytes = Self.megabytes << 20
        let large = URL(fileURLWithPath: source + "/large")
        try Data(trial.entropy.bytes(bytes)).write(to: large)

        let before = proxy.passed.up
        let backup = try await owner.begin("backup", source, "--json", "--verbose")
        try await eventually("half of it is on its way", within: .seconds(600)) {
            proxy.passed.up - before > bytes / 2
        }
        proxy.cut()
        let outcome = await backup.outcome()
        #expect(outcome.exit == .code(0), "\(outcome)")
        let sent = proxy.passed.up - before
        // What was under way when it was cut is sent again.
        #expect(sent < bytes + bytes / 10 + (3 << 20), "\(sent) bytes for \(bytes)")
        try check(progress: outcome, of: bytes)

        try Data(trial.entropy.bytes(bytes)).write(to: large)
        let middle = proxy.passed.up
        let second = try await owner.begin("backup", source, "--json")
        try await eventually("most of it is sent", within: .seconds(600)) {
            proxy.passed.up - middle > bytes * 3 / 4
        }
        await owner.stop(SIGKILL)
        _ = await second.outcome()
        try await owner.start()
        let third = try await owner.run("backup", source, "--json")
        #expect(third.exit == .code(0), "\(third)")
        let again = proxy.passed.up - middle
        #expect(again < bytes + bytes / 10 + (4 << 20), "\(again) bytes for \(bytes), with a kill in between")

        proxy.set { $0 = LinkProxy.Line() }
        let target = fleet.folder.path + "/restored"
        let restored = try await owner.run("restore", "latest", "--to", target)
        #expect(restored.exit == .code(0), "\(restored)")
        #expect(FileManager.default.contentsEqual(atPath: large.path, andPath: target + large.path))
    }

    private struct Told: Decodable {
        let bytes: Int
        let totalBytes: Int
        let isCounted: Bool
        let secondsLeft: Int?
    }

    /// What was said on the way, a line every ten seconds: never more than there is, never less than before, and a time left.
    private func check(progress outcome: Outcome, of bytes: Int) throws {
        let told = outcome.lines(Told.self)
        if Self.isLong { for one in told { print("progress: \(one)") } }
        #expect(told.count >= (Self.isLong ? 10 : 1), "\(outcome)")
        for (one, next) in zip(told, told.dropFirst()) { #expect(one.bytes <= next.bytes) }
        for one in told {
            #expect(one.bytes <= one.totalBytes && one.totalBytes <= bytes)
            #expect(!one.isCounted || one.totalBytes == bytes)
        }
        guard Self.isLong else { return }
        #expect(told.contains { $0.secondsLeft != nil })
    }
}
