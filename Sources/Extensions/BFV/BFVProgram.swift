import Glibc
import QuloudCore
import QuloudRooms
import QuloudSystem

/// Runs the engine once for each request: through its socket where that is installed, else as a confined child.
package struct BFVProgram: BFVEngine {
    /// Where root installs the engine for all nodes of a machine, and where the package quloud-bfv listens.
    package static let machineFolder = "/var/lib/quloud-bfv"
    private static let machineSocket = "/run/quloud-bfv.sock"
    private static let memoryMax = 2 << 30

    /// Empty for the machine's environment if there is one, and else `ownFolder`.
    private let configured: String
    private let ownFolder: String
    private let timeout: Duration
    /// Peers can ask for work, so only a few engines run at once.
    private let running = ByteGate(capacity: 2)

    package init(folder: String, otherwise ownFolder: String, timeout: Duration) {
        (configured, self.ownFolder, self.timeout) = (folder, ownFolder, timeout)
    }

    /// The virtual environment; nil if there is none. Looked up each time, so that `bfv setup` needs no restart.
    package var folder: String? {
        (configured.isEmpty ? [Self.machineFolder, ownFolder] : [configured]).first(where: Self.isEnvironment)
    }

    package var socket: String? {
        folder == Self.machineFolder && access(Self.machineSocket, W_OK) == 0 ? Self.machineSocket : nil
    }

    static func isEnvironment(_ folder: String) -> Bool { access(folder + "/pyvenv.cfg", F_OK) == 0 }

    package func exchange(_ request: [UInt8]) async throws(RoomError) -> [UInt8] {
        guard let folder else { throw RoomError(.engineMissing, .local, "the BFV engine is not installed") }
        guard (try? await running.enter(1)) != nil else { throw Self.failure("was interrupted") }
        defer { running.leave(1) }
        if let socket { return try await EngineSocket(path: socket, timeout: timeout).exchange(request) }
        return try await Self.run(request, in: folder, timeout: timeout)
    }

    static func run(_ request: [UInt8], in folder: String, timeout: Duration) async throws(RoomError) -> [UInt8] {
        let outcome: ConfinedRun.Outcome
        do {
            var run = ConfinedRun(folder + "/bin/python", ["-I", "-B", ConfinedRun.path(ofFile: 0)])
            (run.files, run.input) = ([try .inMemory(PackageResources.quloud_bfv_py)], request)
            (run.deniesSockets, run.memoryMax, run.outputMax, run.timeout) = (
                true, memoryMax, EngineFrame.sizeMax, timeout
            )
            outcome = try await run.run()
        } catch {
            throw failure("cannot start: \(error)")
        }
        if outcome.isTimedOut { throw failure("did not finish within \(timeout.components.seconds) s") }
        guard outcome.isSuccess else { throw failure(outcome.isOverflowing ? "wrote too much" : outcome.exit.summary) }
        return outcome.output
    }

    static func failure(_ what: String) -> RoomError { RoomError(.engineFailed, .local, "the BFV engine \(what)") }
}
