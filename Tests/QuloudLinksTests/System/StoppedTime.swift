import QuloudCore
import QuloudTestKit

/// A clock on which short pauses pass by themselves, and timeouts only while a test lets time flow. A test
/// that needs a timeout to finish has to say so.
final class StoppedTime: TimeSource {
    private let manual = ManualTime()

    var now: Timestamp { Fixture.now }
    var uptime: Duration { manual.uptime }

    func sleep(for duration: Duration) async throws {
        if duration > .milliseconds(500) {
            try await manual.sleep(for: duration)
        } else {
            try await TestTime.pause(for: duration)
        }
    }

    func end() { manual.end() }

    func flow(until isOver: () -> Bool) async throws {
        while !isOver() {
            manual.advance(by: .milliseconds(250))
            try await TestTime.pause(for: .milliseconds(250))
        }
    }

    /// Lets time flow for as long as `work` takes.
    func flowing<Value: Sendable>(_ work: () async throws -> Value) async throws -> Value {
        let clock = Task { try? await self.flow(until: { false }) }
        defer { clock.cancel() }
        return try await work()
    }
}

/// The suite's time limit ends a wait in vain.
func eventually(_ isTrue: () async throws -> Bool) async throws {
    while true {
        if try await isTrue() { return }
        try await TestTime.pause(for: .milliseconds(10))
    }
}
