import Glibc
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudControl
@testable import QuloudDaemon

@Suite struct ControlServerTests {
    private struct Nothing: OperationRunner {
        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            throw Failure(.failed, "nothing is done here")
        }
    }

    /// Waits until it is cancelled, and then fails.
    private struct Stuck: OperationRunner {
        var error = Failure(.fabricUnreachable, "cancelled while waiting for the broker")
        let hasBegun = Promise<Void>()

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            hasBegun.fulfil(.success(()))
            try? await Task.sleep(for: .seconds(3600))
            throw error
        }
    }

    @Test(.timeLimit(.minutes(10))) func workThatAStopCancelsIsReportedAsInterrupted() async throws {
        try await withTemporaryFolder { folder in
            let (path, service) = (folder + "/control.sock", Stuck())
            let server = try ControlServer(path: path, service: service, operations: NodeExtensions.operations)
            let client = try #require(ControlClient(path: path))
            let command = Task<Void, any Error> { _ = try await client.perform(SnapshotsRequest(), emit: { _ in }) }
            try await service.hasBegun.value()
            await server.drain()
            await #expect(throws: Failure.interrupted) { try await command.value }
        }
    }

    /// Each waits until `count` have begun.
    private final class Crowd: OperationRunner {
        let isFull = Promise<Void>()
        private let missing: Atomic<Int>

        init(_ count: Int) { missing = Atomic(count) }

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            if missing.subtract(1, ordering: .relaxed).newValue == 0 { isFull.fulfil(.success(())) }
            try await Task.sleep(for: .seconds(3600))
            throw CancellationError()
        }
    }

    @Test(.timeLimit(.minutes(10))) func aCommandBeyondTheLimitIsRefusedByName() async throws {
        try await withTemporaryFolder { folder in
            let (path, service) = (folder + "/control.sock", Crowd(64))
            let server = try ControlServer(path: path, service: service, operations: NodeExtensions.operations)
            let commands = try (0..<64).map { _ in
                let client = try #require(ControlClient(path: path))
                return Task { _ = try? await client.perform(SnapshotsRequest()) { _ in } }
            }
            try await service.isFull.value()
            let refusal = await #expect(throws: Failure.self) {
                try await ControlClient(path: path)?.perform(SnapshotsRequest()) { _ in }
            }
            #expect(refusal?.kind == .locked && refusal?.message.contains("64 commands") == true)
            await server.drain()
            for command in commands { await command.value }
        }
    }

    @Test(.timeLimit(.minutes(10))) func aLongListOfPathsArrives() async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/control.sock"
            let server = try ControlServer(path: path, service: Nothing(), operations: NodeExtensions.operations)
            let request = BackupRequest(
                paths: Array(repeating: RawText(String(repeating: "/folder", count: 200)), count: 1000))
            await #expect(throws: Failure(.failed, "nothing is done here")) {
                try await ControlClient(path: path)?.perform(request) { _ in }
            }
            await server.drain()
        }
    }

    /// A reload closes the socket while the command that follows it is being turned away.
    @Test(.timeLimit(.minutes(10))) func aCommandThatNeverBeganIsToldToAskAgain() async throws {
        try await withTemporaryFolder { folder in
            let (path, service) = (folder + "/control.sock", Stuck(error: Failure.starting))
            let server = try ControlServer(path: path, service: service, operations: NodeExtensions.operations)
            let client = try #require(ControlClient(path: path))
            let command = Task<Void, any Error> { _ = try await client.perform(SnapshotsRequest(), emit: { _ in }) }
            try await service.hasBegun.value()
            await server.drain()
            await #expect(throws: Failure.starting) { try await command.value }
        }
    }

    @Test(.timeLimit(.minutes(10)), arguments: [false, true])
    func aRequestThatWasNeverReadCountsAsUnheard(isSent: Bool) async throws {
        try await withTemporaryFolder { folder in
            let (path, listener) = (folder + "/control.sock", try ControlSocket.make())
            #expect(try ControlSocket.withAddress(path) { bind(listener, $0, $1) } == 0 && listen(listener, 1) == 0)
            let client = try #require(ControlClient(path: path))
            let connection = accept(listener, nil, nil)
            close(listener)
            if !isSent { close(connection) }
            let command = Task<Void, any Error> { _ = try await client.perform(SnapshotsRequest(), emit: { _ in }) }
            if isSent {
                var byte: UInt8 = 0
                while recv(connection, &byte, 1, Int32(MSG_PEEK | MSG_DONTWAIT)) < 1 {
                    try await Task.sleep(for: .milliseconds(10))
                }
                close(connection)
            }
            await #expect(throws: ControlClient.unheard) { try await command.value }
        }
    }

    @Test(.timeLimit(.minutes(10))) func anUnfinishedRequestDoesNotHoldUpTheEnd() async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/control.sock"
            let server = try ControlServer(path: path, service: Nothing(), operations: NodeExtensions.operations)
            let silent = try ControlSocket.make()
            defer { close(silent) }
            #expect(try ControlSocket.withAddress(path) { connect(silent, $0, $1) } == 0)
            // A command is served after it, so the silent one was accepted.
            let client = try #require(ControlClient(path: path))
            await #expect(throws: Failure(.failed, "nothing is done here")) {
                try await client.perform(SnapshotsRequest()) { _ in }
            }
            // A byte now and then keeps the server's read from timing out.
            let trickle = Task {
                while send(silent, " ", 1, Int32(MSG_NOSIGNAL)) == 1 { try await Task.sleep(for: .milliseconds(100)) }
            }
            await server.drain()
            try await trickle.value
        }
    }
}
