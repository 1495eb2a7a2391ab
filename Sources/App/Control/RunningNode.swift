import QuloudCore
import QuloudServices

/// The running daemon, for whoever asks it many things: each over a connection of its own.
package struct RunningNode: OperationRunner {
    /// The path of its control socket.
    let socket: String

    package init(socket: String) {
        self.socket = socket
    }

    package static let nobody = Failure(
        .failed, "the daemon is not running",
        hint: "start it with `systemctl start quloud`, or in the foreground with `quloud node`")

    package var isThere: Bool {
        guard let client = ControlClient(path: socket) else { return false }
        client.close()
        return true
    }

    package func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        guard let client = ControlClient(path: socket) else { throw Self.nobody }
        return try await client.perform(operation, emit: emit)
    }
}
